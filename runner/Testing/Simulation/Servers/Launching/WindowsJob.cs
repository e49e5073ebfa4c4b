using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Runtime.Versioning;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Runs a server in a job object, whose processes Windows ends together with the test's process. The folder
/// of a killed test stays until the next server starts.
/// </summary>
[SupportedOSPlatform("windows")]
internal sealed class WindowsJob : IDisposable
{
    private const string OwnerFile = "owner";    // open for as long as the folder is in use

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly JobObject _job = new();
    private readonly string _folder;
    private readonly ServerOutput _output;
    private readonly FileStream _owner;

    public WindowsJob(ServerPlan plan, ServerOutput output)
    {
        (_folder, _output) = (plan.Folder, output);
        var siblings = Directory.CreateDirectory(_folder).Parent!;
        _owner = new FileStream(Path.Combine(_folder, OwnerFile), FileMode.CreateNew);
        foreach (var sibling in siblings.GetDirectories(PrivateServer.FolderPrefix + "*"))
        {
            RemoveIfAbandoned(sibling.FullName);
        }
        if (plan.Preparation.Count == 0 || Succeeds(Start(plan.Preparation)))
        {
            Start(plan.Command);
        }
    }

    public void Dispose()
    {
        _job.Dispose();
        _output.AwaitEnd(Patience);
        _owner.Dispose();
        RemoveIfAbandoned(_folder);
    }

    private static void RemoveIfAbandoned(string folder)
    {
        try
        {
            File.OpenHandle(Path.Combine(folder, OwnerFile), share: FileShare.None).Dispose();
            Directory.Delete(folder, recursive: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The folder is in use, or another test is removing it.
        }
    }

    private bool Succeeds(Process process) =>
        _output.AwaitEnd(Patience) && process.WaitForExit(Patience) && process.ExitCode == 0;

    private Process Start(IReadOnlyList<string> command)
    {
        var start = PrivateServer.StartOf(command);
        start.WorkingDirectory = _folder;
        var process = Process.Start(start)!;
        _job.Add(process);
        _output.Follow(process);
        return process;
    }
}
