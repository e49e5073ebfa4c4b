using System;
using System.Collections.Generic;
using System.ComponentModel;
using System.Diagnostics;
using System.IO;
using System.IO.Enumeration;
using System.Linq;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Fence;

/// <summary>
/// The files that git tracks or would track. Without git or a repository, these are all files that the
/// root's .gitignore does not name.
/// </summary>
internal static class TrackedFiles
{
    private static readonly string[] Written = [".git", "bin", "obj"];

    /// <summary>Paths from the root with '/' between the parts, in ordinal order.</summary>
    public static IReadOnlyList<string> All { get; } = List(Repository.Root);

    public static IReadOnlyList<string> List(string root) =>
        [.. (FromGit(root) ?? FromFolders(root)).Order(StringComparer.Ordinal)];

    /// <summary>Null when git cannot answer.</summary>
    public static IReadOnlyList<string>? FromGit(string root)
    {
        string[] arguments = ["-C", root, "ls-files", "-z", "--cached", "--others", "--exclude-standard"];
        try
        {
            var git = ProcessRun.WaitFor(new ProcessStartInfo("git", arguments));
            var files = git.Output.Split('\0', StringSplitOptions.RemoveEmptyEntries).Distinct();
            return git.ExitCode == 0
                ? files.Where(file => File.Exists(Path.Combine(root, file))).ToList()
                : null;
        }
        catch (Win32Exception)
        {
            return null;    // no git on this machine
        }
    }

    public static IReadOnlyList<string> FromFolders(string root)
    {
        var patterns = File.ReadLines(Path.Combine(root, ".gitignore"))
            .Where(line => line is [not '#', ..]).Select(line => line.TrimEnd('/'));
        return Walk(new DirectoryInfo(root), [.. Written, .. patterns])
            .Select(file => Path.GetRelativePath(root, file.FullName).Replace('\\', '/'))
            .ToList();
    }

    /// <summary>A pattern that starts with / applies only to the root.</summary>
    private static IEnumerable<FileSystemInfo> Walk(DirectoryInfo folder, string[] patterns) =>
        folder.EnumerateFileSystemInfos()
            .Where(entry => !patterns.Any(
                it => FileSystemName.MatchesSimpleExpression(it.TrimStart('/'), entry.Name, false)))
            .SelectMany(entry => entry is DirectoryInfo inner
                ? Walk(inner, Array.FindAll(patterns, it => it[0] != '/'))
                : [entry]);
}
