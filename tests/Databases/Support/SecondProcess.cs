using System;
using System.Diagnostics;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>Repeats a search in another process, where hash codes and servers differ.</summary>
internal static class SecondProcess
{
    /// <summary>A static method that returns the summary of a search, and the hashes of its runs.</summary>
    internal delegate string Search(string way, int runs, int jobs);

    /// <summary>This process uses one job. Returns the first line of the summary.</summary>
    public static string AssertPassesAlike(Search search, string way, int runs, int jobsThere)
    {
        var here = search(way, runs, jobs: 1);
        Assert.StartsWith($"Ok, passed {runs} runs", here);

        var type = search.Method.DeclaringType!;
        var start = new ProcessStartInfo(
            "dotnet",
            [type.Assembly.Location, $"{type}", search.Method.Name, way, $"{runs}", $"{jobsThere}"]);
        Assert.Equal(here, ProcessRun.WaitFor(start).Succeeded());
        return here.Split('\n')[0];
    }

    /// <summary>The second process calls this with its arguments.</summary>
    public static string Run(string[] args)
    {
        var search = (Search)Delegate.CreateDelegate(typeof(Search), Type.GetType(args[0])!, args[1]);
        return search(args[2], int.Parse(args[3]), int.Parse(args[4]));
    }
}
