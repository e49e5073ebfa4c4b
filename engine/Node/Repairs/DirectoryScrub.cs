using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Serving;
using Testbed.Node.Settings;

namespace Testbed.Node.Repairs;

/// <summary>
/// Checks the files that belong to no replica, and that a node reads only when it starts. While it runs it
/// has their content in memory, so this is the time at which it can still repair them. The checks run every
/// hour, for `testbed scrub`, and before a clean stop. Damage that stays fails the health check.
/// </summary>
/// <param name="node">A broker or a controller.</param>
/// <param name="checks">Each runs for each directory that is online.</param>
internal sealed class DirectoryScrub(NodeContext node, IReadOnlyList<IFileCheck> checks)
{
    private const long IntervalMsMax = 3_600_000;
    private const long RetryMsMin = 2_000;
    private const long RetryMsMax = 60_000;

    private readonly WaitList _wishes = new(node.Shard);
    private readonly WaitList _ends = new(node.Shard);
    private long _wanted;    // the numbers of runs: _ended <= _begun <= _ended + 1
    private long _begun;
    private long _ended;
    private bool _isStopped;

    /// <summary>The damage that the last run has left.</summary>
    public IReadOnlyList<NodeTrouble> Troubles { get; private set; } = [];

    public async EngineTask Run()
    {
        foreach (var directory in node.Directories)
        {
            _ = directory.Repairs.Store();
        }
        var (values, retries) = (node.Settings.Values, new DoublingPause(RetryMsMin, RetryMsMax));
        var intervalMs = long.Min(IntervalMsMax, values.Period(Setting.Log.ScrubIntervalMs));
        var isOn = values.Get(Setting.Log.ScrubBytesPerSecond) > 0;
        var due = isOn ? node.Shard.Now.PlusMs(long.Min(Scrubber.FirstPauseMs, intervalMs)) : Instant.Never;
        while (!_isStopped)
        {
            if (_wanted <= _begun)
            {
                await _wishes.Wait(due);
            }
            _begun++;
            await CheckAll();
            _ended = _begun;
            _ends.WakeAll();
            if (Troubles is [])
            {
                retries.Reset();
            }
            due = Troubles is not [] ? node.Shard.Now.PlusMs(retries.NextMs())
                : isOn ? node.Shard.Now.PlusMs(intervalMs)
                : Instant.Never;
        }
    }

    /// <summary>Lets a run begin soon, unless the damage is known and has its own retries.</summary>
    public void OnDamageSuspected()
    {
        if (Troubles is [])
        {
            _wanted = _begun + 1;
            _wishes.WakeAll();
        }
    }

    /// <summary>Runs the checks now, and returns the parts that they have left out.</summary>
    public async EngineTask<List<string>> Check() => await RunNow()
        ? [.. node.Directories.Where(static it => it.IsOffline)
            .Select(static it => $"the log directory {it.Disk.Name}, which is offline")]
        : ["its metadata log, because its disks are too slow"];

    /// <summary>Runs the checks for the last time. The logs must still be open.</summary>
    public async EngineTask Stop()
    {
        var hasEnded = await RunNow();
        _isStopped = true;
        foreach (var directory in node.Directories.Where(it => hasEnded && !it.IsOffline))
        {
            await directory.Repairs.Store();
        }
    }

    /// <summary>Waits for a run that begins after this call. Returns false if it takes too long.</summary>
    private async EngineTask<bool> RunNow()
    {
        var (number, deadline) = (_wanted = _begun + 1, node.Shard.Now.PlusMs(NodeContext.FileCheckMaxMs));
        _wishes.WakeAll();
        while (_ended < number && !_isStopped && await _ends.Wait(deadline))
        {
            Invariant.Assert(_ended <= _begun);
        }
        return _ended >= number;
    }

    private async EngineTask CheckAll()
    {
        List<NodeTrouble> troubles = [];
        foreach (var directory in node.Directories)
        {
            foreach (var check in checks)
            {
                var findings = directory.IsOffline || _isStopped ? [] : await check.Run(directory);
                foreach (var finding in findings.Where(static it => it.RepairKind is not null))
                {
                    node.Shard.Trace.EmitIfListening(new DamageHealed(finding.Words));
                    directory.Repairs.Add(finding.RepairKind!, finding.Words);
                }
                troubles.AddRange(findings.Where(static it => it.RepairKind is null).Select(it =>
                    new NodeTrouble(NodeTrouble.DamagedFile, directory.Disk.Name, it.Words, it.Fix)));
            }
        }
        Troubles = troubles;
    }
}

/// <summary>One kind of file that <see cref="DirectoryScrub"/> checks.</summary>
internal interface IFileCheck
{
    /// <summary>Reads the files of this kind in a directory, and repairs them if it can.</summary>
    EngineTask<IReadOnlyList<FileFinding>> Run(LogDirectory directory);
}

/// <summary>Damage that an <see cref="IFileCheck"/> has found.</summary>
/// <param name="Words">A sentence that names the file.</param>
/// <param name="RepairKind">One of <see cref="RepairKinds"/> if it is repaired; otherwise null.</param>
/// <param name="Fix">The advice if it is not repaired.</param>
internal sealed record FileFinding(string Words, string? RepairKind, string Fix)
{
    public static FileFinding Repaired(string kind, string words) => new(words, kind, "");

    public static FileFinding Open(string words, string fix) => new(words, null, fix);
}

/// <summary>A running node has replaced a damaged file that belongs to no replica.</summary>
internal readonly record struct DamageHealed(string Words) : ITraceEvent
{
    public string Name => "damage-healed";

    public void Describe(ITraceFields fields) => fields.Add("words", Words);
}
