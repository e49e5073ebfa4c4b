using System.Collections.Generic;
using System.Text.Json;
using Testbed.Foundation;
using Testbed.Node.Maintenance;

namespace Testbed.Runner.Commands;

/// <summary>Shows a procedure's progress on standard error, and its result on standard output.</summary>
internal sealed class ProcedurePrinter(Output output, bool isDryRun) : IProcedureWatcher
{
    private readonly ProgressLine _progress = new(output);
    private readonly List<string> _actions = [];
    private readonly List<string> _notes = [];

    public void OnAction(string words)
    {
        _actions.Add(words);
        Say(isDryRun ? $"would {words}" : $"step {_actions.Count}: {words}");
    }

    public void OnNote(string words)
    {
        _notes.Add(words);
        Say($"note: {words}");
    }

    public void OnPlanned(TopicPartition partition, IReadOnlyList<int> replicas)
    {
        if (isDryRun)
        {
            OnNote($"{partition} would get the replicas {string.Join(',', replicas)}");
        }
    }

    public void OnWaiting(string words) => _progress.Show(() => $"waiting: {words}");

    public void OnChecking(int node) => _progress.Show(() => $"checking whether node {node} may stop");

    public void OnAllowed(int node, StopVerdict verdict) => _progress.Clear();

    /// <param name="stop">Null if the procedure is complete.</param>
    /// <param name="isJson">Whether the result is a JSON object.</param>
    /// <exception cref="CommandException">The procedure has stopped.</exception>
    public void End(MaintenanceException? stop, bool isJson)
    {
        _progress.Clear();
        if (isJson)
        {
            output.WriteJsonObject(json =>
            {
                json.WriteBoolean("ok", stop is null);
                json.WriteBoolean("dryRun", isDryRun);
                json.WriteStrings("actions", _actions);
                json.WriteStrings("notes", _notes);
                json.WriteString("cause", stop is null ? null : KebabOf(stop.Cause));
                json.WriteString("reason", stop?.Message);
            });
        }
        else if (stop is null)
        {
            output.WriteLine(isDryRun
                ? "The checks before the first step have passed. Nothing was changed."
                : "The procedure is complete.");
        }
        output.Flush();
        if (stop is not null)
        {
            throw new CommandException(stop.Message);
        }
    }

    private static string KebabOf(StopCause cause) => JsonNamingPolicy.KebabCaseLower.ConvertName($"{cause}");

    private void Say(string line)
    {
        _progress.Clear();
        output.Error.WriteLine(line);
    }
}
