using System;
using System.ComponentModel;
using System.Diagnostics;
using System.IO;
using System.Linq;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Interop;

/// <summary>
/// Runs a program as a user to whom file permissions apply. The superuser bypasses them, so it switches to
/// uid 65534 if setpriv (util-linux) is available and that user may read the program.
/// </summary>
internal static class UnprivilegedUser
{
    private const string Nobody = "65534";

    /// <summary>Why no such user can be had; null when one can.</summary>
    public static string? Problem { get; } = Find();

    public static CommandLine Command(CommandLine command) =>
        Environment.IsPrivilegedProcess ? AsNobody(command) : command;

    /// <summary>Makes a folder and its contents read-only for all users.</summary>
    public static void Forbid(string folder)
    {
        const UnixFileMode Read = UnixFileMode.UserRead | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
        const UnixFileMode Enter =
            Read | UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
        var inside = new DirectoryInfo(folder).GetFileSystemInfos("*", SearchOption.AllDirectories);
        foreach (var entry in inside.Prepend(new DirectoryInfo(folder)))
        {
            entry.UnixFileMode = entry is FileInfo ? Read : Enter;
        }
    }

    private static CommandLine AsNobody(CommandLine command) => CommandLine.Of(
        "setpriv",
        ["--reuid", Nobody, "--regid", Nobody, "--clear-groups", command.Program, .. command.Arguments]);

    private static string? Find()
    {
        if (!Environment.IsPrivilegedProcess)
        {
            return null;
        }
        var trial = AsNobody(TestbedProgram.Run("--help"));
        try
        {
            var process = ProcessRun.WaitFor(new ProcessStartInfo(trial.Program, trial.Arguments)
            {
                WorkingDirectory = Path.GetTempPath(),
            });
            return process.ExitCode == 0 ? null : $"user {Nobody} may not run {TestbedProgram.Location}";
        }
        catch (Win32Exception)
        {
            return "the superuser may write everywhere, and setpriv is not here (apt-get install util-linux)";
        }
    }
}
