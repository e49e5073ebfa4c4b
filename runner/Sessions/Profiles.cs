using System;
using System.IO;
using System.Linq;

namespace Testbed.Runner;

/// <summary>Finds the files in which a user keeps the address and the login of each cluster.</summary>
internal static class Profiles
{
    public const string Variable = "TESTBED_PROFILE";

    private const string Extension = ".properties";

    public static string PathOf(string name)
    {
        var directory = Path.Combine(
            Environment.GetFolderPath(
                Environment.SpecialFolder.ApplicationData, Environment.SpecialFolderOption.DoNotVerify),
            "testbed");
        var path = Path.Combine(directory, name + Extension);
        if (File.Exists(path))
        {
            return path;
        }
        var known = Directory.Exists(directory) ? Directory.GetFiles(directory, $"*{Extension}") : [];
        throw new CommandException(
            $"there is no profile '{name}'. Create {path} with a line bootstrap.servers=HOST:PORT"
                + (known.Length == 0 ? "" : ", or choose one of ")
                + string.Join(
                    ", ", known.Select(Path.GetFileNameWithoutExtension).Order(StringComparer.Ordinal)),
            ExitCode.Usage);
    }
}
