using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Wire;

namespace Testbed.Maintenance.Moves;

/// <summary>Throttles a procedure's moves, and afterwards puts back what the operator had set.</summary>
/// <remarks>
/// The run that puts them back may be another than the one that has set them. So a topic's list of throttled
/// replicas keeps the operator's entries before a mark, and a broker's former rates are in a note.
/// </remarks>
internal sealed class TemporaryThrottles(ClusterQueries queries, long bytesPerSecond)
{
    /// <summary>A partition and a broker that no cluster has.</summary>
    public const string Mark = "2147483647:2147483647";

    private readonly ClusterNotes _notes = new(queries);

    // A broker may describe the state before this run's last changes.
    private readonly List<ReplacedRates> _written = [];
    private readonly SortedSet<string> _topics = new(StringComparer.Ordinal);

    public async EngineTask<List<ReplacedRates>> Replaced() =>
    [
        .. (await _notes.Read()).Select(static it => ReplacedRates.Of(it.Text)).OfType<ReplacedRates>()
            .Union(_written),
    ];

    public async EngineTask Set(IEnumerable<ReassignmentDescription> moves, IEnumerable<int> brokers)
    {
        await SetRates(brokers);
        var wanted = ReassignmentThrottles.ListsOf(moves).ToList();
        var present = (await queries.Configs(wanted.Select(static it => it.Topic)))
            .ToLookup(static it => it.Name, StringComparer.Ordinal);
        foreach (var (topic, lists) in wanted)
        {
            var entries = present[topic].SelectMany(static it => it.Entries).ToList();
            _topics.Add(topic);
            await queries.Alter(ConfigResourceKind.Topic, topic, Array.ConvertAll(
                lists, it => new AlterConfigOp(it.Name, Joined(OperatorsList(entries, it.Name), it.Value!))));
        }
    }

    public async EngineTask SetRates(IEnumerable<int> brokers)
    {
        var notes = await Replaced();
        foreach (var broker in brokers)
        {
            var earlier = notes.FindAll(it => it.Broker == broker);
            var note = await OperatorsRates(broker, earlier);
            _written.Add(note);
            Require(await _notes.Write(note.Text));
            await new ReassignmentThrottles(queries).SetRates([broker], bytesPerSecond);
            await Forget(earlier.Where(it => it != note));
        }
    }

    /// <summary>A broker that is down keeps its note for a later run.</summary>
    public async EngineTask PutBack(HealthCheck now)
    {
        foreach (var topic in await queries.Configs(now.Topics.Select(static it => it.Name)))
        {
            if (_topics.Contains(topic.Name)
                || topic.Entries.Any(static it => it.Value?.Contains(Mark, StringComparison.Ordinal) == true))
            {
                string[] names = [ReassignmentThrottles.Leaders, ReassignmentThrottles.Followers];
                await queries.Alter(ConfigResourceKind.Topic, topic.Name, Array.ConvertAll(
                    names, name => new AlterConfigOp(name, OperatorsList(topic.Entries, name))));
            }
        }
        foreach (var notes in (await Replaced()).GroupBy(static it => it.Broker))
        {
            if (!now.IsBroker(notes.Key))
            {
                await Forget(notes);
            }
            else if (!now.Misses(notes.Key))
            {
                var rates = await OperatorsRates(notes.Key, [.. notes]);
                await queries.Alter(ConfigResourceKind.Broker, $"{notes.Key}",
                [
                    new(ReassignmentThrottles.LeaderRate, rates.Leader),
                    new(ReassignmentThrottles.FollowerRate, rates.Follower),
                ]);
                await Forget(notes);
            }
        }
    }

    private static string? OperatorsList(IEnumerable<DescribedConfig> entries, string name) =>
        entries.FirstOrDefault(it => it.Name == name)?.Value?.Split(Mark)[0].TrimEnd(',', ' ')
            is { Length: > 0 } list
            ? list
            : null;

    private static string Joined(string? operators, string own) =>
        operators == "*" ? operators : $"{operators},{Mark},{own}".Trim(',');

    private async EngineTask<ReplacedRates> OperatorsRates(int broker, List<ReplacedRates> notes)
    {
        var settings = await queries.SettingsOf(broker);
        return new(
            broker,
            $"{bytesPerSecond}",
            RateOf(ReassignmentThrottles.LeaderRate, static it => it.Leader),
            RateOf(ReassignmentThrottles.FollowerRate, static it => it.Follower));

        string? RateOf(string name, Func<ReplacedRates, string?> former)
        {
            var present = settings
                .FirstOrDefault(
                    it => it.Name == name && it.Source == DescribedConfigSource.DynamicBroker)?.Value;
            return notes.Find(it => it.Own == present) is { } note ? former(note) : present;
        }
    }

    private async EngineTask Forget(IEnumerable<ReplacedRates> notes)
    {
        foreach (var note in notes)
        {
            Require(await _notes.Remove(note.Text));
            _written.RemoveAll(it => it == note);
        }
    }

    private void Require(ErrorCode error)
    {
        if (error != ErrorCode.None)
        {
            throw new MaintenanceException(
                StopCause.Unknown, $"the former throttles cannot be noted: {queries.WordsOf(error, null)}");
        }
    }
}
