using System;
using System.Collections.Generic;
using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Finds the installed program of a server, or says how to install it.</summary>
/// <param name="Product">The name of the server in messages.</param>
/// <param name="VersionMin">The oldest major version that the bridge supports.</param>
/// <param name="Variable">The environment variable that names a running server instead.</param>
/// <param name="Packages">The server's package in each package manager.</param>
internal sealed record ServerPrograms(
    string Product, int VersionMin, string Variable, ServerPackages Packages)
{
    /// <summary>Installs a server that Linux distributions do not offer.</summary>
    public string? LinuxCommand { get; init; }

    /// <summary>The folders on the PATH, and then those that a shell would have there.</summary>
    public static IEnumerable<string> CommonFolders() =>
        (Environment.GetEnvironmentVariable("PATH") ?? "")
            .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Select(static folder => Path.GetFullPath(folder.Trim('"') + Path.DirectorySeparatorChar))
            .Concat(["/usr/bin", "/usr/local/bin", "/opt/homebrew/bin"]);

    /// <summary>The folders "bin" in the children of a folder, with the highest version first.</summary>
    public static IEnumerable<string> VersionFolders(string parent, string pattern) =>
        !Directory.Exists(parent) ? [] : Directory
            .EnumerateDirectories(parent, pattern, new EnumerationOptions())
            .OrderByDescending(static folder => FirstNumber(Path.GetFileName(folder)))
            .Select(static folder => Path.Combine(folder, "bin"));

    public static string PathOf(string folder, string program) =>
        Path.Combine(folder, OperatingSystem.IsWindows() ? program + ".exe" : program);

    /// <summary>Returns the first of these paths that holds a program of a supported version.</summary>
    public string Choose(IEnumerable<string> paths)
    {
        var rejected = "";
        foreach (var path in paths.Distinct().Where(File.Exists))
        {
            var version = VersionLine(path);
            if (FirstNumber(version) >= VersionMin)
            {
                return path;
            }
            rejected += $" {path} does not fit: \"{version}\".";
        }
        throw new InvalidOperationException(
            $"The test needs {Product} {VersionMin} or later, which is not installed.{rejected} Install it "
                + $"with \"{InstallCommand()}\", or set {Variable} to the URL of a running server.");
    }

    private static int FirstNumber(string text)
    {
        var digits = text.SkipWhile(static one => !char.IsAsciiDigit(one)).TakeWhile(char.IsAsciiDigit);
        return int.TryParse(string.Concat(digits), CultureInfo.InvariantCulture, out var number) ? number : 0;
    }

    private static string VersionLine(string path)
    {
        try
        {
            using var process = Process.Start(PrivateServer.StartOf([path, "--version"]))!;
            process.StandardInput.Dispose();
            return process.StandardOutput.ReadLine() ?? "it prints no version";
        }
        catch (Win32Exception)
        {
            return "it cannot be started";
        }
    }

    private string InstallCommand()
    {
        if (OperatingSystem.IsWindows())
        {
            return $"choco install {Packages.Chocolatey}";
        }
        if (OperatingSystem.IsMacOS())
        {
            return $"brew install {Packages.Homebrew}";
        }
        if (LinuxCommand is not null)
        {
            return LinuxCommand;
        }
        if (File.Exists("/etc/alpine-release"))
        {
            return $"apk add {Packages.Alpine}";
        }
        return File.Exists("/etc/redhat-release")
            ? $"sudo dnf install {Packages.RedHat}"
            : $"sudo apt-get install {Packages.Debian}";
    }
}

/// <summary>The names under which package managers offer a server.</summary>
internal sealed record ServerPackages(
    string Debian, string RedHat, string Alpine, string Homebrew, string Chocolatey);
