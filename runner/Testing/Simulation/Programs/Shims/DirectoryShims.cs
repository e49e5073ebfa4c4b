using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Reflection;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// The well-known folders of a machine, and listings in an order that no file system decides.
/// </summary>
[Replaces(typeof(Directory))]
internal static class DirectoryShims
{
    private static ProgramFiles? Files => ProgramProcess.Current is { HasHost: true } one ? one.Files : null;

    public static string GetCurrentDirectory() => Files?.WorkingDirectory ?? Directory.GetCurrentDirectory();

    public static void SetCurrentDirectory(string path) =>
        ProgramProcess.Current.Files.WorkingDirectory = Path.TrimEndingDirectorySeparator(GetFullPath(path));

    public static DirectoryInfo CreateTempSubdirectory(string? prefix, string site) =>
        Directory.CreateDirectory(GetTempPath() + prefix + RandomShims.GetRandomFileName(site));

    [Replaces(typeof(Environment))]
    public static string get_CurrentDirectory() => GetCurrentDirectory();

    [Replaces(typeof(Environment))]
    public static void set_CurrentDirectory(string path) => SetCurrentDirectory(path);

    /// <summary>A program must not find what real runs have left in the user's home.</summary>
    [Intercepts("System.Environment::GetFolderPath")]
    public static object? Special(MethodBase method, object? self, object?[] arguments) =>
        ProgramProcess.Current.Program is null
            ? Probes.Proceed(method, self, arguments)
            : Directory.CreateDirectory(GetTempPath() + arguments[0]).FullName;

    [Replaces(typeof(AppContext))]
    public static string get_BaseDirectory() =>
        Files is { } files ? files.Content + Path.DirectorySeparatorChar : AppContext.BaseDirectory;

    [Replaces(typeof(AppDomain))]
    public static string get_BaseDirectory(AppDomain self) => get_BaseDirectory();

    [Replaces(typeof(Path))]
    public static string GetFullPath(string path) => Path.GetFullPath(path, GetCurrentDirectory());

    [Replaces(typeof(Path))]
    public static string GetTempPath() =>
        Files is { } files ? files.Temporary + Path.DirectorySeparatorChar : Path.GetTempPath();

    [Replaces(typeof(Path))]
    public static string GetTempFileName(string site)
    {
        var path = GetTempPath() + RandomShims.GetRandomFileName(site);
        File.WriteAllBytes(path, []);
        return path;
    }

    /// <summary>Merges the real folder with its twin, under the path that the program has given.</summary>
    [Intercepts(
        "System.IO.Directory|System.IO.DirectoryInfo::Enumerate*|GetFiles|GetDirectories|GetFileSystem*")]
    public static object? List(MethodBase method, object? self, object?[] arguments)
    {
        var given = (self as DirectoryInfo)?.FullName ?? (string)arguments[0]!;
        var paths = new[] { GetFullPath(given), FileShims.ToRead(given)! }.Distinct()
            .Where(Directory.Exists)
            .DefaultIfEmpty(GetFullPath(given))
            .SelectMany(folder => EntriesOf(folder).Select(one => Path.GetRelativePath(folder, $"{one}")))
            .Distinct(ProgramFiles.Names)
            .OrderBy(static name => name.Replace(Path.DirectorySeparatorChar, '/'), StringComparer.Ordinal)
            .Select(name => Path.Join(given, name))
            .Where(static path => Path.Exists(FileShims.ToRead(path)))
            .ToArray();
        if (self is null)
        {
            return paths;
        }
        var result = ((MethodInfo)method).ReturnType;
        var infos =
            Array.CreateInstance(result.GetElementType() ?? result.GenericTypeArguments[0], paths.Length);
        Array.ConvertAll(paths, InfoOf).CopyTo(infos, 0);
        return infos;

        IEnumerable<object> EntriesOf(string folder) => (IEnumerable<object>)(self is null
            ? Probes.Proceed(method, null, [folder, .. arguments[1..]])
            : Probes.Proceed(method, new DirectoryInfo(folder), arguments))!;
    }

    private static FileSystemInfo InfoOf(string path) =>
        Directory.Exists(FileShims.ToRead(path)) ? new DirectoryInfo(path) : new FileInfo(path);
}
