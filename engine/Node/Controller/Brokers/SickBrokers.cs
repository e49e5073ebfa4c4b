using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire.Messages;

namespace Testbed.Node.Controller;

/// <summary>Decides which brokers are demoted: they hand over their partitions, and leave the ISRs.</summary>
/// <remarks>
/// <para>
/// Each heartbeat says how slow the broker's own disks and process are, and how slow it finds the brokers
/// that it replicates with. A broker is sick if it calls itself slow or stalled, or if most of its peers do.
/// </para>
/// <para>
/// A demotion helps only if the others are much faster. So no broker is demoted while half of the others have
/// more than a fifth of its delay. A disk that takes 300 ms is demoted beside one that takes 20 ms, but not
/// beside one that takes 100 ms. If a disk stays stalled, the slight delays of others do not count at all.
/// </para>
/// <para>
/// At most half of the brokers are demoted, and never two that are the last active replicas of a partition.
/// If that leaves no room for a sick broker, the demoted ones that are much faster than it return. Otherwise
/// a demoted broker returns when it has been well for a while, and that time doubles with each relapse. It
/// goes on copying all records, which shows whether it is cured.
/// </para>
/// <para>
/// A wrong decision costs no record, because leaderships move only within the ISR. So this state is only in
/// the active controller's memory, and the next controller finds it again from the heartbeats.
/// </para>
/// </remarks>
/// <param name="heartbeatMs">The time between two heartbeats.</param>
/// <param name="judgesSilentLeaders">False if an operator has chosen how long a broker may be silent.</param>
internal sealed class SickBrokers(long heartbeatMs, bool judgesSilentLeaders)
{
    public const long FirstWaitMs = 5_000;

    /// <summary>Also the ratio of the least mean delays that count as slow and as slight.</summary>
    private const long Ratio = 5;

    private const long WaitMsMax = 600_000;
    private const long ForgiveMs = 3 * WaitMsMax;
    private const long HeartbeatDelayMs = 1_000;

    /// <summary>If a stall of the storage hits several brokers, all report it within this time.</summary>
    private const long SharedStallMs = 1_000;

    private readonly SortedDictionary<int, (BrokerHeartbeatRequest Report, Instant At)> _reports = [];
    private readonly SortedSet<int> _alarmed = [];    // whose last report calls any broker slow
    private readonly Dictionary<int, Demotion> _earlier = [];
    private readonly Dictionary<int, Instant> _stalledAt = [];    // the first report of a stalled disk

    /// <summary>The worst first, because an ISR may be unable to do without all of them.</summary>
    public IReadOnlyList<Demotion> Current { get; private set; } = [];

    public bool IsDemoted(int broker) => Current.Any(it => it.Broker == broker);

    /// <summary>Whether the disks of half of the other brokers are not much faster than that.</summary>
    public bool AreOtherDisksSlow(int node, long waitMs, Instant now) =>
        Fresh(now).Where(it => it.BrokerId != node).ToList() is [_, ..] others
        && 2 * others.Count(it => it.DiskSlowness > 0
            && IsComparable(Reported(it.DiskSlowness, it.DiskDelayMs), waitMs)) >= others.Count;

    public void OnHeartbeat(BrokerHeartbeatRequest request, MetadataImage image, Instant now)
    {
        _reports[request.BrokerId] = (request, now);
        if (request.DiskSlowness == (sbyte)SlownessLevel.Stalled)
        {
            _stalledAt.TryAdd(request.BrokerId, now);
        }
        else
        {
            _stalledAt.Remove(request.BrokerId);
        }
        _alarmed.Remove(request.BrokerId);
        if (SuspectsOf(request).Any())
        {
            _alarmed.Add(request.BrokerId);
        }
        if (_alarmed.Count > 0 || Current.Count > 0)
        {
            Decide(image, now);
        }
    }

    private static IEnumerable<int> SuspectsOf(BrokerHeartbeatRequest report) => report.Peers
        .Select(static it => (it.BrokerId, Level: sbyte.Max(it.AsLeader, it.AsFollower)))
        .Append((report.BrokerId, Level: sbyte.Max(report.DiskSlowness, report.ProcessSlowness)))
        .Where(static it => it.Level >= (sbyte)SlownessLevel.Slow).Select(static it => it.BrokerId);

    private void Decide(MetadataImage image, Instant now)
    {
        var active = image.Brokers.Where(static it => it.IsActive).ToDictionary(static it => it.Id.Value);
        var reports =
            Fresh(now).Where(it => active.GetValueOrDefault(it.BrokerId)?.Epoch == it.BrokerEpoch).ToList();
        Current =
        [
            .. Current.Select(it => Review(it, reports, now)).OfType<Demotion>()
                .Where(it => active.GetValueOrDefault(it.Broker)?.Epoch == it.Epoch),
        ];
        _alarmed.IntersectWith(reports.Select(static it => it.BrokerId));
        foreach (var id in reports.SelectMany(SuspectsOf).Distinct().Where(active.ContainsKey))
        {
            if (!IsDemoted(id) && Examine(id, active[id].Epoch, reports, IsSlow) is { } finding)
            {
                TryDemote(active[id], finding, image, reports, now);
            }
        }

        // The order looks back for a while, so that two limping brokers do not take turns in an ISR.
        Current =
        [
            .. Current.OrderByDescending(it => it.StalledAt is { } at && now.MsSince(at) < FirstWaitMs)
                .ThenByDescending(it => now.MsSince(it.SickAt) < FirstWaitMs),
        ];
    }

    /// <summary>Returns null if the broker has been well for long enough.</summary>
    private Demotion? Review(Demotion known, List<BrokerHeartbeatRequest> reports, Instant now)
    {
        var level = reports.Exists(it => it.BrokerId == known.Broker)
            ? Examine(known.Broker, known.Epoch, reports, IsSlow)?.Slowness.Level
            : SlownessLevel.Stalled;
        var isSick = level is not null;
        _earlier[known.Broker] = known = known with
        {
            SickAt = isSick ? now : known.SickAt,
            StalledAt = level == SlownessLevel.Stalled ? now : known.StalledAt,
        };
        return now.MsSince(known.SickAt) >= known.WaitMs ? null : known;
    }

    /// <summary>
    /// The suspect's word does not count, because all peers look slow to a broker that is cut off.
    /// </summary>
    private void TryDemote(
        BrokerImage suspect,
        Finding finding,
        MetadataImage image,
        List<BrokerHeartbeatRequest> reports,
        Instant now)
    {
        var id = suspect.Id.Value;
        var witnesses = reports.FindAll(it => it.BrokerId != id);
        var isAlone = _stalledAt.TryGetValue(id, out var since) && now.MsSince(since) >= SharedStallMs;
        var least = isAlone ? SlownessLevel.Slow : SlownessLevel.Slight;
        var others = image.Brokers.Where(it => it.IsActive && it.Id != suspect.Id).ToList();
        var alike = others.Where(it => Examine(it.Id.Value, it.Epoch, witnesses, IsAlike) is not null)
            .Select(static it => it.Id.Value).ToList();
        if (2 * alike.Count >= others.Count)
        {
            return;
        }
        List<Demotion> worst =
            [.. Current.Where(it => alike.Contains(it.Broker) || reports.All(r => r.BrokerId != it.Broker))];
        if ((CanSpare(image, id, Current) ? Current : CanSpare(image, id, worst) ? worst : null) is { } kept)
        {
            Instant? stalledAt = finding.Slowness.Level == SlownessLevel.Stalled ? now : null;
            Current = [.. kept, new(id, suspect.Epoch, finding.Cause, now, NextWaitMs(id, now), stalledAt)];
        }

        bool IsAlike(Slowness other) => other.Level >= least && IsComparable(other, finding.Slowness.DelayMs);
    }

    private static bool IsComparable(Slowness other, long delayMs) =>
        other is { Level: SlownessLevel.Stalled } or { DelayMs: <= 0 } || other.DelayMs > delayMs / Ratio;

    /// <summary>A broker that shares no partition with another has nothing to hand over.</summary>
    private static bool CanSpare(MetadataImage image, int suspect, IReadOnlyList<Demotion> demoted)
    {
        if (2 * (demoted.Count + 1) > image.Brokers.Count(static it => it.IsActive))
        {
            return false;
        }
        var partners = image.PartitionsOn([new NodeId(suspect)])
            .Select(it => it.Partition.Replicas.Where(IsPartner).ToList()).Where(static it => it.Count > 0)
            .ToList();
        return partners.Count > 0
            && partners.TrueForAll(ids => ids.Exists(id => demoted.All(it => it.Broker != id)));

        bool IsPartner(int id) => id != suspect && image.Broker(new NodeId(id))?.IsActive == true;
    }

    private IEnumerable<BrokerHeartbeatRequest> Fresh(Instant now) => _reports.Values
        .Where(it => now.MsSince(it.At) <= heartbeatMs + HeartbeatDelayMs).Select(static it => it.Report);

    private long NextWaitMs(int broker, Instant now) =>
        _earlier.GetValueOrDefault(broker) is { } last && now.MsSince(last.SickAt) < ForgiveMs
            ? long.Min(2 * last.WaitMs, WaitMsMax)
            : FirstWaitMs;

    private static bool IsSlow(Slowness slowness) => slowness.Level >= SlownessLevel.Slow;

    private static Slowness Reported(sbyte level, long delayMs) => new((SlownessLevel)level, delayMs);

    /// <summary>Returns null unless the broker finds itself late, or most of its peers find that.</summary>
    private Finding? Examine(
        int broker, long epoch, List<BrokerHeartbeatRequest> reports, Func<Slowness, bool> isLate)
    {
        if (reports.Find(it => it.BrokerId == broker) is { } own)
        {
            var disk = Reported(own.DiskSlowness, own.DiskDelayMs);
            var process = Reported(own.ProcessSlowness, own.ProcessDelayMs);
            if (isLate(disk) || isLate(process))
            {
                return isLate(disk) ? new(SicknessCause.Disk, disk) : new(SicknessCause.Process, process);
            }
        }
        var views = reports.Where(it => !IsDemoted(it.BrokerId))
            .Select(it => it.Peers.Find(peer => peer.BrokerId == broker && peer.BrokerEpoch == epoch))
            .OfType<BrokerHeartbeatRequestPeer>().Select(FindingOf).ToList();
        var late = views.OfType<Finding>().OrderBy(static it => it.Slowness.DelayMs).ToList();
        return 2 * late.Count <= views.Count
            ? null
            : new(late.Min(static it => it.Cause), late[(late.Count - 1) / 2].Slowness);

        Finding? FindingOf(BrokerHeartbeatRequestPeer view) =>
            judgesSilentLeaders && Reported(view.AsLeader, view.DelayMs) is var leader && isLate(leader)
                ? new(SicknessCause.SilentLeader, leader)
            : Reported(view.AsFollower, view.DelayMs) is var follower && isLate(follower)
                ? new(SicknessCause.LateFollower, follower)
            : null;
    }

    private sealed record Finding(SicknessCause Cause, Slowness Slowness);
}

/// <summary>A broker that leads no partition which another can lead.</summary>
/// <param name="Broker">Its id.</param>
/// <param name="Epoch">Its broker epoch. A restart ends the demotion.</param>
/// <param name="Cause">What was seen first.</param>
/// <param name="SickAt">When it was last found sick.</param>
/// <param name="WaitMs">How long it must be well before it returns.</param>
/// <param name="StalledAt">When it was last found stalled or silent; null if it has only been slow.</param>
internal sealed record Demotion(
    int Broker, long Epoch, SicknessCause Cause, Instant SickAt, long WaitMs, Instant? StalledAt)
{
    public string Words => $"broker {Broker} has handed over its partitions, because " + Cause switch
    {
        SicknessCause.Disk => "its disk is stalled or slow",
        SicknessCause.Process => "its process gets too little time",
        SicknessCause.SilentLeader => "its followers get no response from it",
        _ => "it copies records too slowly, or not at all",
    };

    public string Fix => Cause switch
    {
        SicknessCause.Disk => "Check its disks",
        SicknessCause.Process => "Check the processors and the memory of its machine",
        _ => "Check its machine, its disks and the network between the brokers",
    } + $". It returns when it has been well for {WaitMs / 1_000} s";
}

internal enum SicknessCause
{
    Disk,
    Process,
    SilentLeader,
    LateFollower,
}
