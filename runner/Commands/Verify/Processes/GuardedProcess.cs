using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;

namespace Testbed.Runner.Verifying;

/// <summary>
/// A process that cannot outlive this program. A shell beside it reads the names of signals from a pipe, and
/// kills the whole process group when the pipe closes, also after kill -9 of this program.
/// </summary>
internal sealed class GuardedProcess : IDisposable
{
    private const string Guard =
        "exec 3<&0 </dev/null >>\"$0\" 2>&1; (while read -r it; do kill -s $it $$; done <&3; kill -9 0) &";

    private readonly Process _process;

    /// <param name="commands">The command lines, in order. The last one replaces the shell.</param>
    /// <param name="log">Receives their output.</param>
    /// <param name="onExit">Runs on the thread pool.</param>
    public GuardedProcess(List<string[]> commands, string log, Action onExit)
    {
        var lines = commands.ConvertAll(static words => string.Join(' ', words.Select(ShellWord.Of)));
        lines[^1] = $"exec {lines[^1]}";
        _process = new Process
        {
            StartInfo = new("setsid", ["sh", "-c", $"{Guard} {string.Join(" && ", lines)}", log])
            {
                UseShellExecute = false,
                RedirectStandardInput = true,
                WorkingDirectory = Path.GetDirectoryName(log),
            },
            EnableRaisingEvents = true,
        };
        _process.Exited += (_, _) => onExit();
        _process.Start();
        Id = _process.Id;
    }

    public int Id { get; }

    public int ExitCode => _process.ExitCode;

    public void Signal(string name)
    {
        if (!_process.HasExited)
        {
            _process.StandardInput.WriteLine(name);
        }
    }

    /// <summary>Kills the process, and waits until it has released its ports and locks.</summary>
    public void Dispose()
    {
        _process.Kill();
        _process.StandardInput.Close();
        _process.WaitForExit();
        _process.Dispose();
    }
}
