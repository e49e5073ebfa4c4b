using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;
using Testbed.Wire;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that no node closes the connection of an orderly peer without a cause, and that no such peer gives
/// up waiting for a response.
/// </summary>
internal sealed class ConnectionsStayOpen(
    Cluster cluster, Disturbances disturbances, Backlogs backlogs, List<ServedCall> open)
{
    public const string PromiseId = "E2";

    private const long TurnMs = 10;

    private readonly Dictionary<(NodeId Server, NetworkAddress Remote), Instant> _answeredAt = [];
    private readonly LimitClosings _limits = new(cluster);
    private readonly Samples _samples = new(cluster.World);

    public void OnMark(NodeId node, string name) => _limits.OnMark(node, name);

    public void OnResponse(ServedCall call)
    {
        if (_samples.IsDue())
        {
            var excuse = ExcuseOfPeers(call.Node, call.Sender)
                .Or(ExcuseForDelay(call.Sender, call.BeganAt))
                .Or(backlogs.ExcuseFor(call, call.BeganAt));
            cluster.World.Promises.Count(PromiseId, excuse);
        }
        if (cluster.Plan.Security is { ReauthMs: > 0 } && call.Exchange.Policy.IsOfController
            && (call.Api == ApiKey.Envelope || ErrorCauses.IsDecided(call.Api)))
        {
            _answeredAt[(call.Node, call.Exchange.Remote)] = cluster.World.Now;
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
    /// A fault can delay a login until its deadline, or a request until the session has ended. So can a
    /// backlog, because a broker starts no Produce request while too many bytes wait for the disk.
    /// </summary>
    private Excuse ExcuseOfServer(BrokerMachine server, SimConnection connection, CloseReason reason)
    {
        if (server.IsStopping || server.Running is null || connection.IsHalfOpen)
        {
            return Excuse.Fault;
        }
        if (!disturbances.IsTimely || HasQueued(server.Node.Id, connection))
        {
            return Excuse.Setting;
        }
        if (cluster.Plan.Security is not { } security)
        {
            return Excuse.None;
        }
        var since = cluster.World.Now.PlusMs(reason == CloseReason.Timeout ? -Limits.LoginMaxMs : 0);
        return ExcuseForDelay(connection.RemoteNode, since)
            .Or(security.ReauthMs > 0 ? backlogs.ExcuseFor(server.Node.Id, since) : Excuse.None);
    }

    /// <summary>
    /// Requests to a controller wait for those before them, and a short session may end in that time.
    /// </summary>
    private bool HasQueued(NodeId server, SimConnection connection) =>
        _answeredAt.TryGetValue((server, connection.Remote), out var time)
        && cluster.World.Now.MsSince(time) <= TurnMs;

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
            .Or(backlogs.ExcuseFor(connection.RemoteNode, since))
            .Or(Excuse.Backlog.If(calls.Exists(call => backlogs.ExcuseFor(call, since) != Excuse.None)))
            .Or(Excuse.Change.If(disturbances.MovedAt.PlusMs(Disturbances.SettleMs) >= since))
            .Or(Excuse.Change.If(isRebalancing));
    }

    /// <summary>The operator's quotas throttle clients, but no nodes.</summary>
    private Excuse ExcuseForDelay(NodeId sender, Instant since) => disturbances.ExcuseSince(since)
        .Or(Excuse.Fault.If(disturbances.WasTroubled(sender, since)))
        .Or(Excuse.Setting.If(
            !cluster.Has(sender) && cluster.Plan.Clients.Any(static client => client is AccessAdminPlan)));
}
