using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Sim.Faults;
using Testbed.Sim.Recording;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Protocols;

/// <summary>Writes the steps of a protocol's nodes into the journal, and picks those of the story.</summary>
/// <remarks>
/// Most steps of a protocol are heartbeats. So the story has the faults and restarts, the messages that led
/// to the last step, the nodes' own lines, and the first steps with a value that the failure names. It fills
/// the rest with the steps that are rarest in this run, such as a write that makes a log shorter.
/// </remarks>
/// <param name="world">The run's world.</param>
/// <param name="journal">Null if the run tells nothing.</param>
internal sealed class ProtocolStory(World world, RunJournal? journal)
{
    private const int LinesMax = 30;    // only faults and restarts may exceed this
    private const int StepsMin = 22;
    private const int ChainMax = 4;
    private const int WritesMax = 3;    // for each node of the chain
    private const int NamedMax = 4;    // for each value
    private const int LoggedMax = 8;
    private const int MessageWeight = 4;
    private const int CalmLinesMax = 20_000;    // more would push the faults out of the journal

    private readonly List<Line> _all = [];
    private readonly Dictionary<JournalEntry, JournalEntry> _causes = [];
    private readonly Dictionary<int, JournalEntry> _triggers = [];    // the step that each node works on
    private readonly HashSet<(int Node, string Words)> _known = [];    // since the node's start
    private JournalEntry? _calm;
    private int _lastNode;

    private enum Interest
    {
        Always,
        Logged,
        New,
        Routine,
    }

    public bool IsTold => journal is not null;

    /// <summary>The words for the latest message that a node has sent.</summary>
    public string LastSent { get; private set; } = "";

    private bool TellsSteps =>
        IsTold && (_calm is null || _all[^1].Entry.Number < _calm.Number + CalmLinesMax);

    public void OnRun(NodeId node) => _lastNode = node.Value;

    public void OnStarted(NodeMachine node)
    {
        if (IsTold)
        {
            var isAgain = node.Node.Incarnation > 1;
            var interest = isAgain ? Interest.Always : Interest.Routine;
            _known.RemoveWhere(one => one.Node == node.Id.Value);
            _triggers[node.Id.Value] = Add(node, isAgain ? "started again" : "started", interest);
        }
    }

    public JournalEntry? OnSent(NodeMachine node, NodeMachine to, Letter letter)
    {
        if (!TellsSteps)
        {
            return null;
        }
        LastSent = ValueWords.Of(letter.Message);
        var entry = Add(node, $"sent {LastSent} to {to.Name}", Interest.Routine);
        _causes[entry] = _triggers[node.Id.Value];
        return entry;
    }

    public void OnReceived(NodeMachine node, Letter letter)
    {
        if (!TellsSteps)
        {
            return;
        }
        var message = ValueWords.Of(letter.Message);
        var entry = _triggers[node.Id.Value] = letter switch
        {
            { From: null } => Add(node, $"handled its timer {message}", Interest.Routine),
            { IsLate: false, From.Name: var from } =>
                Add(node, $"received {message} from {from}", Interest.New, NodeStep.Receive, letter.Type),
            _ => Add(node, $"received the late {message} from {letter.From.Name}", Interest.Always),
        };
        if (letter.Sent is { } sent)
        {
            _causes[entry] = _causes[sent];
        }
    }

    public void OnTimeout(NodeMachine node)
    {
        if (TellsSteps)
        {
            _triggers[node.Id.Value] = Add(node, "timed out in Receive", Interest.Routine);
        }
    }

    public void OnWritten(NodeMachine node, string name, object? value)
    {
        if (TellsSteps)
        {
            Add(node, $"wrote {name} = {ValueWords.Of(value)}", Interest.New, NodeStep.Write, name);
        }
    }

    public void OnDisk(NodeMachine node, string words)
    {
        if (TellsSteps)
        {
            Add(node, words, Interest.Routine);
        }
    }

    public void OnLogged(NodeMachine node, string line)
    {
        if (TellsSteps)
        {
            Add(node, line, Interest.Logged);
        }
    }

    public void OnFault(NodeMachine node, string words) =>
        _all.Add(new(journal!.Add(node.Id.Value, EntryKind.Fault, words), Interest.Always));

    public void OnCalm()
    {
        if (_all is [.., var last])
        {
            _calm = journal!.Add(last.Entry.Node, EntryKind.Group, "all faults had ended");
            _all.Add(new(_calm, Interest.Always));
        }
    }

    /// <summary>Call after the run.</summary>
    public List<JournalEntry> Lines()
    {
        var told = Of(Interest.Always).ToHashSet();
        var wanted = Chain().Concat(Chain().DistinctBy(static one => one.Node).SelectMany(WritesBefore))
            .Concat(Named())
            .Concat(Of(Interest.Logged).Reverse().Take(LoggedMax))
            .Concat(Rarest());
        told.UnionWith(wanted.Except(told).Take(Math.Max(LinesMax - told.Count, StepsMin)).ToList());
        var ending = world.Violation is null ? "the run ended" : "the test failed";
        return [.. told.OrderBy(static one => one.Number), new(world.Now, -1, EntryKind.End, ending)];
    }

    /// <inheritdoc cref="RunStory.Tell"/>
    public ToldRun Tell(SortedDictionary<int, string> names)
    {
        var story = Lines();
        var lines = _all.Select(static one => one.Entry).Append(story[^1])
            .Select(entry => entry.Line with { IsInStory = story.Contains(entry) });
        var turn = story.Find(static one => one.Kind == EntryKind.Fault) ?? story[0];
        return new ToldRun(names, [.. lines], turn.Number);
    }

    private IEnumerable<JournalEntry> Chain()
    {
        var node = world.Violation?.Node is { } blamed && blamed != NodeId.None ? blamed.Value : _lastNode;
        var entry = _triggers.GetValueOrDefault(node);
        for (var count = 0; entry is not null && count < ChainMax; count++)
        {
            yield return entry;
            entry = _causes.GetValueOrDefault(entry);
        }
    }

    /// <summary>These have made the state in which a node met the step.</summary>
    private IEnumerable<JournalEntry> WritesBefore(JournalEntry step) => _all
        .Where(one => one.Situation.Step == NodeStep.Write && one.Entry.Node == step.Node)
        .Select(static one => one.Entry)
        .Where(one => one.Number < step.Number)
        .TakeLast(WritesMax);

    /// <summary>Returns the first step of each kind that shows a text from the failure's details.</summary>
    private IEnumerable<JournalEntry> Named()
    {
        var details = world.Violation?.Promise.Words.Split(": ", 2) is [_, var rest] ? rest : "";
        return details.Split([' ', '\n', ',', '(', ')', '[', ']', '{', '}', '"'])
            .Where(static word => word.Length > 0)
            .Select(static word => $"\"{word}\"")
            .SelectMany(text => _all.Where(one => one.Interest == Interest.New
                    && one.Entry.Text.Contains(text, StringComparison.Ordinal))
                .DistinctBy(static one => (one.Situation.Step, one.Situation.Target))
                .Take(NamedMax))
            .Select(static one => one.Entry);
    }

    /// <summary>A write counts as rarer than a message, because it is a decision of its node.</summary>
    private IEnumerable<JournalEntry> Rarest() => _all.Where(static one => one.Interest == Interest.New)
        .GroupBy(static one => one.Situation)
        .SelectMany(static same => same.Reverse().Select((one, age) =>
            (one.Entry, Rank: (same.Count() + age) * (same.Key.Step == NodeStep.Write ? 1 : MessageWeight))))
        .OrderBy(static one => one.Rank)
        .ThenByDescending(static one => one.Entry.Number)
        .Select(static one => one.Entry);

    private IEnumerable<JournalEntry> Of(Interest interest) =>
        _all.Where(one => one.Interest == interest).Select(static one => one.Entry);

    private JournalEntry Add(
        NodeMachine node, string words, Interest interest, NodeStep step = default, string target = "")
    {
        var isRepeated = step == NodeStep.Receive && !_known.Add((node.Id.Value, words));
        var entry = journal!.Add(node.Id.Value, EntryKind.Call, $"{node.Name} {words}");
        var situation = new StepSituation(step, target, node.Process!.Trigger, node.Process.Change);
        _all.Add(new(entry, isRepeated ? Interest.Routine : interest, situation));
        return entry;
    }

    private sealed record Line(JournalEntry Entry, Interest Interest, StepSituation Situation = default);
}
