using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Reflection;
using Testbed.Sim;
using Testbed.Sim.Oracles;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Planted;

/// <summary>A check that no test has ever broken may be unable to fail.</summary>
public sealed class PromiseCoverageTests
{
    /// <summary>
    /// A bug with several promises does not count, because its witness may break any of them.
    /// </summary>
    [Fact]
    public void Each_promise_is_broken_by_a_planted_bug_or_expected_by_a_test_of_the_simulator()
    {
        var planted = PlantedBugs.All.Where(static bug => bug.Promises.Count == 1)
            .Select(static bug => bug.Promises[0]);
        var folder = Path.Combine(RepositoryFolder.Root, "tests/Sim");
        var tests = Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories)
            .SelectMany(File.ReadLines)
            .Where(static line => !line.Contains("Promises.Of(") && !line.TrimStart().StartsWith("//"))
            .ToList();
        var unbroken = PromiseCatalogue.Reported.Except(planted)
            .Where(id => !NamesOf(id).Any(name => tests.Exists(line => line.Contains(name))))
            .ToList();
        Assert.True(unbroken.Count == 0, $"Plant a bug that breaks only this: {string.Join(", ", unbroken)}");
    }

    /// <summary>A test names a promise by its id, or by a constant for that id.</summary>
    private static List<string> NamesOf(string id) =>
    [
        $"\"{id}\"",
        $"\"{id}: ",
        .. from type in typeof(World).Assembly.GetTypes()
           from field in type.GetFields(BindingFlags.Public | BindingFlags.Static)
           where field.IsLiteral && Equals(field.GetRawConstantValue(), id)
           select $"{type.Name}.{field.Name}",
    ];
}
