using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;

namespace Testbed.Runner.Commands.Cluster;

/// <summary>
/// Finds the programs that a shell has started. They share the terminal's process group, as ssh and sudo
/// need, so no signal to a group reaches only them.
/// </summary>
internal static class ProcessTree
{
    /// <summary>Returns the process and, on Linux, its descendants.</summary>
    public static List<int> Of(int root)
    {
        var children = (OperatingSystem.IsLinux() ? Process.GetProcesses() : [])
            .ToLookup(static it => ParentOf(it.Id), static it => it.Id);
        List<int> tree = [root];
        for (var index = 0; index < tree.Count; index++)
        {
            tree.AddRange(children[tree[index]].Except(tree).ToList());
        }
        return tree;
    }

    private static int ParentOf(int id)
    {
        try
        {
            // The line is "ID (NAME) STATE PARENT ...", and the name may contain anything.
            var fields = File.ReadAllText($"/proc/{id}/stat").Split(')')[^1].Split(' ');
            return int.Parse(fields[2], CultureInfo.InvariantCulture);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return 0;    // the process has ended, or is hidden
        }
    }
}
