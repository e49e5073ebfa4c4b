using System;
using Microsoft.Extensions.Logging;
using Testbed.Foundation;
using Testbed.Node.DeadLetters;

namespace Testbed.Runner.Monitoring;

/// <summary>Logs the problems of dead-letter topics.</summary>
internal sealed class DeadLetterLog(NodeLog log)
{
    private readonly LineLimit _uncopied = new(log.Time, lines: 10, TimeSpan.FromMinutes(1));

    public void OnEvent(ITraceEvent happened)
    {
        var (level, line) = happened switch
        {
            DeadLetterHealthChanged { Trouble: { } it } => (LogLevel.Warning, $"{it.Words}. {it.Fix}."),
            DeadLetterHealthChanged it => (
                LogLevel.Information, $"no dead letter of share group {it.Group} is blocked here any more."),
            DeadLettersUncopied it => (LogLevel.Warning, _uncopied.Admit(
                $"{it.Count} dead letters of share group {it.Group} lack their key and value: "
                    + $"in {it.Source}, {it.Example}.")),
            _ => default,
        };
        if (line is not null)
        {
            log.CreateLogger("coordinator").Say(level, happened.Name, SecurityLog.Printable(line));
        }
    }
}
