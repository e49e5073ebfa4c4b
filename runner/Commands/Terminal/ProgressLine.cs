using System;
using System.Diagnostics;
using System.Threading.Tasks;
using Testbed.Net;

namespace Testbed.Runner.Commands.Terminal;

/// <summary>
/// Shows the progress of a long command on standard error. On a terminal it overwrites one line; otherwise it
/// prints a line every ten seconds.
/// </summary>
internal sealed class ProgressLine(Output output)
{
    private const string ClearLine = "\r\e[K";
    private static readonly TimeSpan OnTerminal = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan Elsewhere = TimeSpan.FromSeconds(10);

    private readonly Stopwatch _sinceLast = Stopwatch.StartNew();
    private bool _isShown;

    /// <summary>Shows the text, unless the previous update was too recent.</summary>
    public void Show(Func<string> text)
    {
        if (_sinceLast.Elapsed < (output.IsErrorTerminal ? OnTerminal : Elsewhere))
        {
            return;
        }
        _sinceLast.Restart();
        if (output.IsErrorTerminal)
        {
            output.Error.Write(ClearLine + text());
            _isShown = true;
        }
        else
        {
            output.Error.WriteLine(text());
        }
    }

    /// <summary>Shows the text again and again, until the task has ended.</summary>
    public async Task ShowDuring(Task task, Func<string> text)
    {
        while (!await task.EndsWithin(OnTerminal))
        {
            Show(text);
        }
        Clear();
        await task;
    }

    /// <summary>Erases the progress line, so that other output can be printed.</summary>
    public void Clear()
    {
        if (_isShown)
        {
            output.Error.Write(ClearLine);
            _isShown = false;
        }
    }
}
