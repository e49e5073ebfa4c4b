using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Quorum;

namespace Testbed.Tests.Engine.Node.Quorum;

/// <summary>Replicas on a network, and everything that can happen to them, one thing at a time.</summary>
internal sealed class RaftCluster
{
    private readonly List<RaftReplica> _replicas = [];
    private int _appended;

    /// <param name="random">Decides whatever a schedule does not.</param>
    /// <param name="votersCount">The first so many replicas are the first voters.</param>
    /// <param name="count">All replicas.</param>
    /// <param name="timeouts">Of each.</param>
    public RaftCluster(Prng random, int votersCount, int count, RaftTimeouts timeouts)
    {
        Random = random;
        Promises = new RaftPromises(_replicas);
        var keys = Enumerable.Range(1, count)
            .Select(static id => new ReplicaKey(new NodeId(id), new Uuid(1, (ulong)id)))
            .ToList();
        // Statically configured voters are known only by node id until their directory ids are recorded.
        var isFixed = random.Chance(1, 3);
        var voters = VoterSet.Of(keys.Take(votersCount).Select(key =>
            new Voter(isFixed ? key with { Directory = Uuid.Zero } : key)));
        var isFormatted = !isFixed || random.Chance(1, 2);
        foreach (var key in keys)
        {
            _replicas.Add(new RaftReplica(key, voters, timeouts, this, isFormatted));
        }
    }

    public Prng Random { get; }

    public RaftNetwork Network { get; } = new();

    public RaftPromises Promises { get; }

    public IReadOnlyList<RaftReplica> Replicas => _replicas;

    public IEnumerable<RaftReplica> Up => _replicas.Where(static replica => replica.IsUp);

    /// <summary>The one of the newest epoch; null while there is none.</summary>
    public RaftReplica? Leader => Up
        .Where(static replica => replica.Core.Role == RaftRole.Leader)
        .MaxBy(static replica => replica.Core.State.Epoch);

    /// <summary>One that leads, or believes so; null while there is none.</summary>
    public RaftReplica? AnyLeader()
    {
        var leaders = Up.Where(static replica => replica.Core.Role == RaftRole.Leader).ToList();
        return leaders.Count == 0 ? null : leaders[Random.Below(leaders.Count)];
    }

    /// <summary>Delivers a message, or loses it where its way is cut or its target is down.</summary>
    public void Deliver(RaftMessage message)
    {
        var target = Replica(message.Target);
        if (Network.IsCut(message) || !target.IsUp)
        {
            Lose(message);
        }
        else if (!message.IsAnswer)
        {
            target.Do(core => core.OnCall(Network.Now, message.Call, Network.Keep(message)));
        }
        else if (target.Life == message.AskerLife)
        {
            target.Do(core => core.OnResponse(Network.Now, message.Call, message.Answer));
        }
    }

    /// <summary>The asking replica hears at once that its connection has broken, or nothing ever.</summary>
    public void Lose(RaftMessage message)
    {
        var asker = Replica(message.Asker);
        if (Random.Chance(1, 2) && asker.IsUp && asker.Life == message.AskerLife)
        {
            asker.Do(core => core.OnResponse(Network.Now, message.Call, null));
        }
    }

    /// <summary>Time passes, for all alike.</summary>
    public void Wait(Instant until)
    {
        Network.Now = until > Network.Now ? until : Network.Now;
        foreach (var replica in Up.Where(replica => replica.Core.Deadline <= Network.Now))
        {
            replica.Do(core => core.OnTime(Network.Now));
        }
    }

    public void Append(RaftReplica replica)
    {
        _appended++;
        var bytes = new[] { (byte)0, (byte)_appended, (byte)(_appended >> 8) };
        replica.Do(core => core.Append(Network.Now, bytes, 1 + _appended % 3));
    }

    /// <summary>
    /// Lets a replica join the voters that is none, or takes it from them; first of all they must be named.
    /// </summary>
    public void ChangeVoters(RaftReplica leader, RaftReplica other) => leader.Do(core =>
        _ = !core.Voters.IsDynamic ? core.UpgradeToDynamic(Network.Now)
            : core.Voters.Has(other.Key)
            ? core.RemoveVoter(Network.Now, other.Key)
            : core.AddVoter(Network.Now, new Voter(other.Key)));

    /// <summary>
    /// True when the quorum can afford to lose this disk: others have all that is committed, and the last
    /// loss has been made good. Voters that the log names are others with another disk.
    /// </summary>
    public bool CanLoseDisk(RaftReplica one) => _replicas.TrueForAll(replica =>
        !replica.Disk.State.IsNewcomer
        && replica.Disk.VotersAt(replica.Disk.End) is { IsDynamic: false, Count: > 1 });

    /// <summary>
    /// Crashes all processes and replaces one disk, so that no running process relies on that disk's old
    /// content.
    /// </summary>
    public void FailPower(RaftReplica loser)
    {
        foreach (var replica in Up.ToList())
        {
            replica.Crash();
        }
        Network.LoseAll();
        loser.Disk.Replace();
        Promises.OnDiskLost(loser.Key);
    }

    private RaftReplica Replica(NodeId node) => _replicas[node.Value - 1];
}
