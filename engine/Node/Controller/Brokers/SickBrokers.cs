using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire.Messages;

namespace Testbed.Node.Controller;

/// <summary>Decides which broker is demoted: it hands over its partitions, and leaves the ISRs.</summary>
/// <remarks>
/// <para>
/// Each heartbeat says how slow the broker's own disks and process are, and how slow it finds the brokers
/// that it replicates with. A broker is sick if it calls itself slow or stalled, or if most of its peers do.
/// </para>
/// <para>
/// A demotion helps only if the others are well. So no broker is demoted while half of the others are even
/// slightly slow, unless its own disk stays stalled. Only one is demoted at a time. A demoted broker goes
/// on copying all records, which shows whether it is cured. It returns when it has been well for a while, and
/// that time doubles with each relapse.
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

    private const long WaitMsMax = 600_000;
    private const long ForgiveMs = 3 * WaitMsMax;
    private const long HeartbeatDelayMs = 1_000;

    /// <summary>If a stall of the storage hits several brokers, all report it within this time.</summary>
    private const long SharedStallMs = 1_000;

    private readonly SortedDictionary<int, (BrokerHeartbeatRequest Report, Instant At)> _reports = [];
    private readonly SortedSet<int> _alarmed = [];    // whose last report calls any broker slow
    private readonly Dictionary<int, Demotion> _earlier = [];
    private readonly Dictionary<int, Instant> _stalledAt = [];    // the first report of a stalled disk

    public Demotion? Current { get; private set; }

    /// <summary>Whether half of the brokers, apart from this node, have slow disks.</summary>
    public bool AreOtherDisksSlow(int node, Instant now) =>
        Fresh(now).Where(it => it.BrokerId != node).ToList() is [_, ..] others
        && 2 * others.Count(static it => it.DiskSlowness > 0) >= others.Count;

    public void OnHeartbeat(BrokerHeartbeatRequest request, MetadataImage image, Instant now)
    {
        _reports[request.BrokerId] = (request, now);
        if (request.DiskSlowness == (sbyte)Slowness.Stalled)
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
        if (_alarmed.Count > 0 || Current is not null)
        {
            Decide(image, now);
        }
    }

    private static IEnumerable<int> SuspectsOf(BrokerHeartbeatRequest report) => report.Peers
        .Select(static it => (it.BrokerId, Level: sbyte.Max(it.AsLeader, it.AsFollower)))
        .Append((report.BrokerId, Level: sbyte.Max(report.DiskSlowness, report.ProcessSlowness)))
        .Where(static it => it.Level >= (sbyte)Slowness.Slow).Select(static it => it.BrokerId);

    private void Decide(MetadataImage image, Instant now)
    {
        var active = image.Brokers.Where(static it => it.IsActive).ToDictionary(static it => it.Id.Value);
        var reports =
            Fresh(now).Where(it => active.GetValueOrDefault(it.BrokerId)?.Epoch == it.BrokerEpoch).ToList();
        if (Current is { } known)
        {
            var isHeard = reports.Exists(it => it.BrokerId == known.Broker);
            var isSick = !isHeard || CauseOf(known.Broker, known.Epoch, reports, Slowness.Slow) is not null;
            _earlier[known.Broker] = known = isSick ? known with { SickAt = now } : known;
            var isGone = active.GetValueOrDefault(known.Broker)?.Epoch != known.Epoch;
            Current = isGone || now.MsSince(known.SickAt) >= known.WaitMs ? null : known;
            if (isSick && Current is not null)
            {
                return;
            }
        }
        _alarmed.IntersectWith(reports.Select(static it => it.BrokerId));
        foreach (var id in reports.SelectMany(SuspectsOf).Distinct().Where(active.ContainsKey))
        {
            if (CauseOf(id, active[id].Epoch, reports, Slowness.Slow) is { } cause
                && AreOthersWell(id, image, reports, now))
            {
                Current = new(id, active[id].Epoch, cause, now, NextWaitMs(id, now));
                return;
            }
        }
    }

    private IEnumerable<BrokerHeartbeatRequest> Fresh(Instant now) => _reports.Values
        .Where(it => now.MsSince(it.At) <= heartbeatMs + HeartbeatDelayMs).Select(static it => it.Report);

    private long NextWaitMs(int broker, Instant now) =>
        _earlier.GetValueOrDefault(broker) is { } last && now.MsSince(last.SickAt) < ForgiveMs
            ? long.Min(2 * last.WaitMs, WaitMsMax)
            : FirstWaitMs;

    /// <summary>
    /// The suspect's word does not count, because all peers look slow to a broker that is cut off.
    /// </summary>
    private bool AreOthersWell(
        int suspect, MetadataImage image, List<BrokerHeartbeatRequest> reports, Instant now)
    {
        var witnesses = reports.FindAll(it => it.BrokerId != suspect);
        var others = image.Brokers.Where(it => it.IsActive && it.Id.Value != suspect).ToList();
        var isAlone = _stalledAt.TryGetValue(suspect, out var since) && now.MsSince(since) >= SharedStallMs;
        var least = isAlone ? Slowness.Slow : Slowness.Slight;
        return 2 * others.Count(it => CauseOf(it.Id.Value, it.Epoch, witnesses, least) is not null)
            < others.Count;
    }

    private SicknessCause? CauseOf(
        int broker, long epoch, List<BrokerHeartbeatRequest> reports, Slowness least)
    {
        var own = reports.Find(it => it.BrokerId == broker);
        if (own?.DiskSlowness >= (sbyte)least || own?.ProcessSlowness >= (sbyte)least)
        {
            return own.DiskSlowness >= (sbyte)least ? SicknessCause.Disk : SicknessCause.Process;
        }
        var views = reports.Where(it => it.BrokerId != Current?.Broker)
            .Select(it => it.Peers.Find(peer => peer.BrokerId == broker && peer.BrokerEpoch == epoch))
            .OfType<BrokerHeartbeatRequestPeer>().ToList();
        var asLeader = views.FindAll(it => judgesSilentLeaders && it.AsLeader >= (sbyte)least);
        var count = views.Count(it => it.AsFollower >= (sbyte)least || asLeader.Contains(it));
        return 2 * count <= views.Count ? null
            : asLeader.Count > 0 ? SicknessCause.SilentLeader
            : SicknessCause.LateFollower;
    }
}

/// <summary>A broker that leads no partition which another can lead.</summary>
/// <param name="Broker">Its id.</param>
/// <param name="Epoch">Its broker epoch. A restart ends the demotion.</param>
/// <param name="Cause">What was seen first.</param>
/// <param name="SickAt">When it was last found sick.</param>
/// <param name="WaitMs">How long it must be well before it returns.</param>
internal sealed record Demotion(int Broker, long Epoch, SicknessCause Cause, Instant SickAt, long WaitMs)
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
