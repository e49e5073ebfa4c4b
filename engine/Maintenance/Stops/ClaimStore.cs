using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Wire;

namespace Testbed.Maintenance.Stops;

/// <summary>Reads and writes the claims of a cluster, and finds out whose owners are alive.</summary>
internal sealed class ClaimStore(ClusterQueries queries)
{
    /// <summary>An owner whose beat stays the same for so long has ended.</summary>
    public const long LeaseMs = 20_000;

    public const long PollMs = 500;

    private readonly ClusterNotes _notes = new(queries);
    private readonly Dictionary<string, (long Beat, Instant Since)> _seen = [];    // by owner
    private readonly HashSet<string> _ended = [ClaimEntry.Nobody];    // owners

    /// <exception cref="MaintenanceException">The cluster does not answer.</exception>
    public async EngineTask<List<ClaimEntry>> Read()
    {
        var entries = (await _notes.Read()).Select(static it => ClaimEntry.Of(it.Text, it.Number))
            .OfType<ClaimEntry>().ToList();
        foreach (var entry in entries)
        {
            if (!_seen.TryGetValue(entry.Owner, out var seen) || entry.Beat > seen.Beat)
            {
                _seen[entry.Owner] = (entry.Beat, queries.Shard.Now);
            }
        }
        return entries;
    }

    /// <summary>Whether the owner of a read entry may still have been alive at this time.</summary>
    public bool MayLive(ClaimEntry entry, Instant at) =>
        !_ended.Contains(entry.Owner) && at.MsSince(_seen[entry.Owner].Since) < LeaseMs;

    /// <summary>
    /// Call when an own claim has ended. A write that has timed out while there was no quorum may still bring
    /// its entry back, and <see cref="ForgetEnded"/> then removes it.
    /// </summary>
    public void OnEnded(string owner) => _ended.Add(owner);

    /// <summary>Returns the entry of a running procedure, or null. That can take a whole lease.</summary>
    public async EngineTask<ClaimEntry?> FindLiving()
    {
        var (first, entries) = (await Read(), await Read());
        while (entries.Find(it => MayLive(it, queries.Shard.Now)) is not null)
        {
            if (entries.Find(it => it.Owner != ClaimEntry.Nobody && !first.Contains(it)) is { } changed)
            {
                return changed;
            }
            await queries.Shard.Delay(PollMs);
            entries = await Read();
        }
        return null;
    }

    /// <summary>
    /// Removes the entries of ended runs whose nodes are back. It marks the others as ended, so that nobody
    /// waits for their lease again.
    /// </summary>
    public async EngineTask ForgetEnded()
    {
        var entries = await Read();
        var ended = entries.FindAll(it => !MayLive(it, queries.Shard.Now));
        if (ended is [] || ended.Count < entries.Count
            || await HealthCheck.Run(queries) is not { Quorum: not null } now)
        {
            return;
        }
        foreach (var entry in ended)
        {
            await (entry.IsSettled(now) ? Remove(entry) : Disown(entry));
        }
    }

    /// <summary>Keeps the step of an ended run for the next run of its procedure.</summary>
    public async EngineTask<ErrorCode> Disown(ClaimEntry entry)
    {
        if (entry.Owner == ClaimEntry.Nobody)
        {
            return ErrorCode.None;
        }
        var error = entry.Step == ClaimStep.Preparing
            ? ErrorCode.None
            : await Write(entry with { Owner = ClaimEntry.Nobody });
        return error == ErrorCode.None ? await Remove(entry) : error;
    }

    public EngineTask<ErrorCode> Write(ClaimEntry entry) => _notes.Write(entry.Name, entry.Beat);

    public EngineTask<ErrorCode> Remove(ClaimEntry entry) => _notes.Remove(entry.Name);
}
