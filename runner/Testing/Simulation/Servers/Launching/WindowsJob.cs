using System;
using System.Collections.Generic;
using System.ComponentModel;
using System.Diagnostics;
using System.IO;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Testbed.Testing.Simulation;

/// <summary>
/// Runs a server in a job object, whose processes Windows ends together with the test's process. The folder
/// of a killed test stays until the next server starts.
/// </summary>
[SupportedOSPlatform("windows")]
internal sealed class WindowsJob : IDisposable
{
    private const string OwnerFile = "owner";    // open for as long as the folder is in use

    // JOBOBJECT_EXTENDED_LIMIT_INFORMATION starts with two 64-bit times, which the flags follow.
    private const int ExtendedLimits = 9;
    private const int FlagsIndex = 4;
    private const int KillOnClose = 0x2000;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly SafeFileHandle _job = CreateJobObjectW(0, 0);
    private readonly string _folder;
    private readonly ServerOutput _output;
    private readonly FileStream _owner;

    public WindowsJob(ServerPlan plan, ServerOutput output)
    {
        var limits = new int[(Environment.Is64BitProcess ? 144 : 112) / sizeof(int)];
        limits[FlagsIndex] = KillOnClose;
        if (!SetInformationJobObject(_job, ExtendedLimits, limits, limits.Length * sizeof(int)))
        {
            throw new Win32Exception();
        }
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
        if (!AssignProcessToJobObject(_job, process.SafeHandle) && !process.HasExited)
        {
            var error = new Win32Exception();
            process.Kill(entireProcessTree: true);
            throw error;
        }
        _output.Follow(process);
        return process;
    }

    [DllImport("kernel32", SetLastError = true)]
    private static extern SafeFileHandle CreateJobObjectW(nint attributes, nint name);

    [DllImport("kernel32", SetLastError = true)]
    private static extern bool SetInformationJobObject(SafeFileHandle job, int kind, int[] value, int size);

    [DllImport("kernel32", SetLastError = true)]
    private static extern bool AssignProcessToJobObject(SafeFileHandle job, SafeProcessHandle process);
}
