using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Sim.Clusters;
using Testbed.Wire;

namespace Testbed.Sim.Strict;

/// <summary>
/// Checks that no node closes the connection of an orderly peer without a cause, and that no such peer gives
/// up waiting for a response of a quiet cluster.
/// </summary>
internal sealed class ConnectionsStayOpen(Cluster cluster, Disturbances disturbances, List<ServedCall> open)
{
    public const string PromiseId = "E2";

    private readonly LimitClosings _limits = new(cluster);
    private readonly Samples _samples = new(cluster.World);

    public void OnMark(NodeId node, string name) => _limits.OnMark(node, name);

    public void OnResponse(ServedCall call)
    {
        if (_samples.IsDue())
        {
            var excuse = ExcuseForDelay(call.Sender, call.BeganAt).Or(ExcuseOfPeers(call.Node, call.Sender));
            cluster.World.Promises.Count(PromiseId, excuse);
        }
    }

    public void OnClosing(NodeId closer, SimConnection connection, CloseReason reason)
    {
        var (world, peer) = (cluster.World, connection.RemoteNode);
        var isAtLimit = connection.IsAccepted && _limits.TryTake(closer, reason);
        if (isAtLimit)
        {
            disturbances.OnHindered(closer, peer, world.Now);
        }
        if (!connection.IsAccepted && reason is not (CloseReason.Timeout or CloseReason.Malformed))
        {
            return;    // a client may leave at any time
        }
        var excuse = ExcuseOfPeers(closer, peer).Or(Excuse.Setting.If(isAtLimit));
        if (excuse == Excuse.None && reason != CloseReason.Malformed)
        {
            excuse = connection.IsAccepted
                ? ExcuseOfServer(cluster.Machine(closer.Value), connection, reason)
                : ExcuseForTimeout(closer, connection);
        }
        if (excuse != Excuse.None)
        {
            world.Promises.Count(PromiseId, excuse);
            return;
        }
        var words = $"the connection to machine {peer} is closed ({reason}), which no fault explains";
        world.Fail(new BrokenPromise(PromiseId, words), closer);
    }

    private Excuse ExcuseOfPeers(NodeId one, NodeId other) => cluster.World.Damage.ExcuseForAll
        .Or(Excuse.Provoked.If(!disturbances.IsOrderly(one) || !disturbances.IsOrderly(other)));

    /// <summary>
    /// A fault can delay a login until its deadline, or a request until the session has ended.
    /// </summary>
    private Excuse ExcuseOfServer(BrokerMachine server, SimConnection connection, CloseReason reason)
    {
        if (server.IsStopping || server.Running is null || connection.IsHalfOpen || server.IsDeposed)
        {
            return Excuse.Fault;
        }
        if (!disturbances.IsTimely)
        {
            return Excuse.Setting;
        }
        if (cluster.Plan.Security is null)
        {
            return Excuse.None;
        }
        var since = cluster.World.Now.PlusMs(reason == CloseReason.Timeout ? -Limits.LoginMaxMs : 0);
        return ExcuseForDelay(connection.RemoteNode, since);
    }

    /// <summary>
    /// A rebalance waits for the other members, and blocks the later requests of its sender.
    /// </summary>
    private Excuse ExcuseForTimeout(NodeId sender, SimConnection connection)
    {
        var since = connection.WaitsSince;
        var calls = open.FindAll(call => call.Sender == sender);
        var isRebalancing = calls.Exists(static call => call.Api is ApiKey.JoinGroup or ApiKey.SyncGroup);
        return Excuse.Setting.If(cluster.World.Now.MsSince(since) < ResponsesArePrompt.ResponseMaxMs)
            .Or(Excuse.Fault.If(connection.IsHalfOpen))
            .Or(ExcuseForDelay(sender, since))
            .Or(Excuse.Change.If(disturbances.MovedAt.PlusMs(2 * Disturbances.ChangeMs) >= since))
            .Or(Excuse.Change.If(isRebalancing));
    }

    private Excuse ExcuseForDelay(NodeId sender, Instant since) =>
        disturbances.ExcuseSince(since).Or(Excuse.Fault.If(disturbances.WasTroubled(sender, since)));
}
