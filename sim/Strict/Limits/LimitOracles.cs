using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Node.Requests;
using Testbed.Sim.Clusters;
using Testbed.Sim.Oracles;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Strict;

/// <summary>Attaches the checks of limits and waits.</summary>
internal sealed class LimitOracles
{
    private readonly Cluster _cluster;
    private readonly FetchesWait _waits = new();
    private readonly TimeoutsAreKept _timeouts;
    private readonly ConnectionsKeepTime _connections;
    private readonly SessionsKeepSlots _sessions = new();
    private readonly RequestsAreBounded _requests;
    private readonly SnapshotsKeepPace _snapshots;
    private readonly List<ServedCall> _open;

    public LimitOracles(Cluster cluster, Disturbances disturbances, List<ServedCall> open)
    {
        (_cluster, _open) = (cluster, open);
        _timeouts = new TimeoutsAreKept(cluster, disturbances);
        _connections = new ConnectionsKeepTime(cluster, disturbances);
        _requests = new RequestsAreBounded(cluster, disturbances);
        _snapshots = new SnapshotsKeepPace(cluster, disturbances);
        cluster.World.Trace.AddOracle(_waits);
        cluster.World.Trace.AddOracle(_requests);
        cluster.World.Trace.AddDiskWatcher(_snapshots);
        cluster.World.Network.Closing += _connections.OnClosing;
    }

    public void OnRequest(ServedCall call)
    {
        _waits.OnRequest(call);
        _connections.OnRequest(call);
        _sessions.OnRequest(call);
        _requests.OnRequest(call);
        if (call.Request is FetchRequest { ReplicaState.ReplicaId: >= 0 } fetch
            && !call.Exchange.Policy.IsOfController && _cluster.Has(call.Sender))
        {
            FetchesKeepSizes.CheckFollower(call, fetch, _cluster.Machine(call.Sender.Value));
        }
    }

    public void OnResponse(ServedCall call, IResponse response)
    {
        _requests.OnResponse(call);
        TimeoutsAreKept.OnResponse(call);
        _connections.OnResponse(call, response);
        _sessions.OnResponse(call, response);
        if (ReadsDamage(call))
        {
            _cluster.World.Promises.Count(
                [WaitPromises.TooEarly, WaitPromises.TooLate, LimitChecks.Size], Excuse.Damage);
        }
        else
        {
            _waits.OnResponse(call, response);
            FetchesKeepSizes.Check(call, response);
        }
        DelayedFetchesAreTrue.Check(call, response);
    }

    public void OnMark(NodeId node, string name) => _snapshots.OnMark(node, name);

    public void Look()
    {
        foreach (var call in _open)
        {
            if (!ReadsDamage(call))
            {
                FetchesWait.Look(call);
            }
            _timeouts.Look(call);
        }
        _connections.Look();
        _snapshots.Look();
    }

    /// <summary>A damaged segment does not tell the sizes of its batches.</summary>
    private bool ReadsDamage(ServedCall call) => _cluster.World.Damage.IsAny
        && (call.Fetching()?.Parts.Exists(IsDamaged) ?? call.Api == ApiKey.ShareFetch);

    private bool IsDamaged(FetchPart part) =>
        part.Partition is { } replica && _cluster.World.Damage.ExcuseFor(replica.Name) != Excuse.None;
}
