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
internal sealed class ConnectionsStayOpen(Cluster cluster, Disturbances disturbances, List<ServedCall> open)
{
    public const string PromiseId = "E2";

    private const long TurnMs = 10;

    private readonly Dictionary<(NodeId Server, NetworkAddress Remote), Instant> _answeredAt = [];

    public void OnResponse(ServedCall call)
    {
        if (cluster.Plan.Security is { ReauthMs: > 0 } && call.Exchange.Policy.IsOfController
            && (call.Api == ApiKey.Envelope || ErrorCauses.IsDecided(call.Api)))
        {
            _answeredAt[(call.Node, call.Exchange.Remote)] = cluster.World.Now;
        }
    }

    public void OnClosing(NodeId closer, SimConnection connection, CloseReason reason)
    {
        var (world, peer) = (cluster.World, connection.RemoteNode);
        if (world.Damage.IsAny || !disturbances.IsOrderly(closer) || !disturbances.IsOrderly(peer))
        {
            return;
        }
        var isExplained = reason != CloseReason.Malformed && (connection.IsAccepted
            ? connection.IsHalfOpen || MayTurnAway(cluster.Machine(closer.Value), peer, reason)
                || HasQueued(closer, connection)
            : reason != CloseReason.Timeout || MayTimeOut(closer, connection));
        if (!isExplained)
        {
            var words = $"the connection to machine {peer} is closed ({reason}), which no fault explains";
            world.Fail(new BrokenPromise(PromiseId, words), closer);
        }
    }

    /// <summary>
    /// A fault can delay a login until its deadline, or a request until the session has ended. So can slow
    /// logs, because a broker starts no Produce request while too many bytes wait for the disk.
    /// </summary>
    private bool MayTurnAway(BrokerMachine server, NodeId peer, CloseReason reason)
    {
        var since = cluster.World.Now.PlusMs(reason == CloseReason.Timeout ? -Limits.LoginMaxMs : 0);
        return server.IsStopping || server.Running is null || !disturbances.IsTimely
            || (cluster.Plan.Security is not null && IsDelayed(peer, since))
            || (cluster.Plan.Security is { ReauthMs: > 0 } && disturbances.HasSlowLogs);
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
    private bool MayTimeOut(NodeId sender, SimConnection connection) =>
        cluster.World.Now.MsSince(connection.WaitsSince) < ResponsesArePrompt.ResponseMaxMs
        || connection.IsHalfOpen || disturbances.HasSlowLogs || IsDelayed(sender, connection.WaitsSince)
        || disturbances.MovedAt.PlusMs(Disturbances.SettleMs) >= connection.WaitsSince
        || open.Exists(call => call.Sender == sender && call.Api is ApiKey.JoinGroup or ApiKey.SyncGroup);

    private bool IsDelayed(NodeId sender, Instant since) =>
        !disturbances.IsQuietSince(since) || disturbances.WasTroubled(sender, since)
        || (!cluster.Has(sender) && cluster.Plan.Clients.Any(static client => client is AccessAdminPlan));
}
