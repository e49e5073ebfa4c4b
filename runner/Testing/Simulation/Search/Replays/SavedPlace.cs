using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Reflection;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>Finds the folder with the saved failures of a test.</summary>
internal static class SavedPlace
{
    private const BindingFlags Any =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    /// <summary>The package's build file puts these two values into the test's runtimeconfig.json.</summary>
    private static string? ProjectFolder => AppContext.GetData("Testbed.ProjectFolder") as string;

    private static string? ProjectSetting => AppContext.GetData("Testbed.SavedFailures") as string;

    /// <summary>Returns null if the test saves no failures.</summary>
    public static FailureFolder? FolderOf(ClusterScenario scenario)
    {
        var given = scenario.Settings.SavedFailures ?? ProjectSetting ?? FailureFolder.DefaultName;

        // Built tests may run on a machine without their sources. The build has copied the files for that.
        var start = Directory.Exists(ProjectFolder) ? ProjectFolder : AppContext.BaseDirectory;
        return given == FailureFolder.None
            ? null
            : new(Path.GetFullPath(given, start), scenario.Name, ArgumentsOf(scenario));
    }

    /// <summary>Returns the plain values among the constructor's arguments. Fixtures do not count.</summary>
    public static string ArgumentsOf(ClusterScenario scenario) => string.Join(
        ", ",
        (scenario.ConstructorArguments ?? [])
            .Where(static one => one is string or ValueType or Array or Delegate and not Func<object>)
            .Select(static one => one is Delegate code ? code.Method.Name : ScenarioInputs.Show(one)));

    /// <summary>Warns of the folders that a renamed test has left.</summary>
    public static IEnumerable<string> Orphans(ClusterScenario scenario, FailureFolder folder)
    {
        var root = Path.GetDirectoryName(folder.Location)!;
        var names = Directory.Exists(root) ? Directory.GetDirectories(root) : [];
        return names.Order(StringComparer.Ordinal)
            .Where(path => path != folder.Location && !HasTest(scenario.Assembly, Path.GetFileName(path)))
            .Select(static path => $"No test has the name of {path}, so its failures are not tried. Give the "
                + "folder the test's new name, or delete it.");
    }

    private static bool HasTest(Assembly tests, string folder)
    {
        var name = folder.Split('-')[0];
        var cut = Math.Max(name.LastIndexOf('.'), 0);

        // The name of a generic class has been changed on its way into a folder's name.
        return name.Contains("__", StringComparison.Ordinal) || (cut > 0
            && tests.GetType(name[..cut])?.GetMethods(Any).Any(one => one.Name == name[(cut + 1)..]) == true);
    }
}
