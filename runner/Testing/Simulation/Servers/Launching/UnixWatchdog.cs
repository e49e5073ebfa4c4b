using System;
using System.Collections.Generic;
using System.ComponentModel;
using System.Diagnostics;
using System.Linq;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// A shell that creates a server's folder, runs the server, and removes both when its standard input ends.
/// The system closes that pipe when the test's process ends, also after SIGKILL.
/// </summary>
internal sealed class UnixWatchdog : IDisposable
{
    // The watchdog leaves the test's process tree and process group, because runners kill those as a whole.
    // A background command would read from /dev/null, so the pipe travels as descriptor 3.
    private const string Detach = """
        exec 3<&0
        set -- /bin/sh -c "$1"
        if command -v setsid >/dev/null; then set -- setsid "$@"; else set -m; fi
        "$@" &
        """;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly Process _process;
    private readonly ServerOutput _output;

    public UnixWatchdog(ServerPlan plan, ServerOutput output)
    {
        var start = PrivateServer.StartOf(["/bin/sh", "-c", Detach, "sh", Script(plan)]);
        start.WorkingDirectory = "/";
        start.UserName = plan.User;
        try
        {
            _process = Process.Start(start)!;
        }
        catch (Win32Exception error) when (plan.User is not null)
        {
            throw new InvalidOperationException(
                $"{plan.Product} refuses to run as root, and Testbed could not run it as the user "
                    + $"'{plan.User}': {error.Message} Run the tests as another user.",
                error);
        }
        _output = output;
        output.Follow(_process);
    }

    public void Dispose()
    {
        _process.StandardInput.Dispose();
        _output.AwaitEnd(Patience);
    }

    /// <summary>The signal is repeated, because a server that is still starting may ignore it.</summary>
    private static string Script(ServerPlan plan) => $$"""
        trap '' HUP PIPE
        folder={{Quote([plan.Folder])}}
        mkdir -m 700 "$folder" || exit
        if cd "$folder" && {{(plan.Preparation.Count == 0 ? "true" : Quote(plan.Preparation))}} </dev/null
        then
            {{Quote(plan.Command)}} 3<&- &
            server=$!
            { read -r line <&3; while kill -{{plan.StopSignal}} $server; do sleep 1; done; } >/dev/null 2>&1 &
            reader=$!
            wait $server
            kill -KILL $reader 2>/dev/null
            wait $reader 2>/dev/null
        fi
        cd / && rm -rf "$folder"
        """.ReplaceLineEndings("\n");

    private static string Quote(IEnumerable<string> words) =>
        string.Join(' ', words.Select(static word => $"'{word.Replace("'", @"'\''")}'"));
}
