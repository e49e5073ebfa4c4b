using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json;
using Testbed.Foundation;
using Testbed.Maintenance.Procedures;
using Testbed.Maintenance.Queries;
using Testbed.Maintenance.Stops;
using Testbed.Operations;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Runner.Commands.Cluster;

/// <summary>Shows a procedure's progress on standard error, and its result on standard output.</summary>
/// <remarks>The procedure, its shell commands and an interruption each have a thread of their own.</remarks>
internal sealed class ProcedurePrinter(Output output, bool isDryRun) : IProcedureWatcher
{
    private readonly ProgressLine _progress = new(output);
    private readonly ConcurrentQueue<string> _actions = [];
    private readonly ConcurrentQueue<string> _notes = [];
    private readonly ConcurrentDictionary<int, bool> _stopped = [];

    public void OnStopping(int node) => _stopped[node] = true;

    public void OnStarted(int node) => _stopped.TryRemove(node, out _);

    public void OnAction(string words)
    {
        _actions.Enqueue(words);
        Say(isDryRun ? $"would {words}" : $"step {_actions.Count}: {words}");
    }

    public void OnNote(string words)
    {
        _notes.Enqueue(words);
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

    public void OnFailing(string words) => _progress.Show(() => $"stopping: {words}");

    public void OnChecking(int node) => _progress.Show(() => $"checking whether node {node} may stop");

    public void OnAllowed(int node, StopVerdict verdict) => _progress.Clear();

    /// <param name="stop">Null if the procedure is complete.</param>
    /// <param name="isJson">Whether the result is a JSON object.</param>
    /// <exception cref="CommandException">The procedure has stopped.</exception>
    public void End(MaintenanceException? stop, bool isJson)
    {
        Print(stop is null ? null : KebabOf(stop.Cause), stop?.Message, isJson);
        if (stop is not null)
        {
            throw new CommandException(stop.Message);
        }
    }

    public void OnInterrupted(bool isJson)
    {
        const string Reason = "the procedure is interrupted. The same command continues it";
        if (!_stopped.IsEmpty)
        {
            OnNote($"these nodes may still be stopped: {string.Join(", ", _stopped.Keys.Order())}");
        }
        Print("interrupted", Reason, isJson);
        Say(Reason);
    }

    private void Print(string? cause, string? reason, bool isJson)
    {
        _progress.Clear();
        if (isJson)
        {
            output.PrintJson(new
            {
                Ok = cause is null,
                DryRun = isDryRun,
                Actions = _actions,
                Notes = _notes,
                Cause = cause,
                Reason = reason,
            });
        }
        else if (cause is null)
        {
            output.WriteLine(isDryRun ? "The checks before the first step have passed. Nothing was changed."
                : _actions.IsEmpty ? "The cluster is ready, and no step was needed."
                : "The procedure is complete.");
        }
        output.Flush();
    }

    private static string KebabOf(StopCause cause) => JsonNamingPolicy.KebabCaseLower.ConvertName($"{cause}");

    private void Say(string line)
    {
        _progress.Clear();
        output.Error.WriteLine(line);
    }
}
