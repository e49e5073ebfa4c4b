using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Serving;
using Testbed.Node.Settings;
using Testbed.Wire.Messages;

namespace Testbed.Node.Boot;

/// <summary>
/// Asks the other controllers whether a cluster exists, before a voter's directory is formatted. Formatting
/// declares that the directory has lost nothing. Formatted voters on replaced disks could therefore elect a
/// leader without metadata, which would then replace the log of the surviving controller.
/// </summary>
internal static class FormatProbe
{
    private const long TimeoutMs = 3_000;
    private const long LeaderWaitMs = 15_000;
    private const long PauseMs = 500;

    public static async EngineTask<ClusterTie> Run(
        IShard shard, NodeSettings settings, ISecurityProvider provider, IEnumerable<NetworkAddress> others)
    {
        var (options, tie) = (OptionsOf(settings, provider), ClusterTie.None);
        foreach (var question in others.Select(it => Ask(shard, it, options)).ToList())
        {
            var found = TieOf(await question, settings);
            tie = found > tie ? found : tie;
        }
        return tie;
    }

    /// <summary>Waits a while for another controller that hears from a leader of this cluster.</summary>
    public static async EngineTask<bool> FindLeader(
        IShard shard, IReadOnlyList<NetworkAddress> others, ConnectionSecurity security, string clusterId)
    {
        var deadline = shard.Now.PlusMs(LeaderWaitMs);
        while (others.Count > 0 && shard.Now < deadline)
        {
            foreach (
                var question in others.Select(it => Ask(shard, it, new() { Security = security })).ToList())
            {
                if ((await question)?.ServedClusterId == clusterId)
                {
                    return true;
                }
            }
            await shard.Delay(PauseMs);
        }
        return false;
    }

    /// <summary>
    /// Returns a controller's cluster id, or null if it has none yet or does not respond. Kafka does not tell
    /// its id, so the result is then the id that the settings give.
    /// </summary>
    public static async EngineTask<string?> FindClusterId(
        IShard shard, NodeSettings settings, ISecurityProvider provider, NetworkAddress controller)
    {
        var response = await Ask(shard, controller, OptionsOf(settings, provider));
        return response is { IncarnationId.IsZero: true } ? DirectoryIdentity.ClusterId(settings, [])
            : response?.StoredClusterId is [_, ..] id ? id
            : null;
    }

    private static ConnectionOptions OptionsOf(NodeSettings settings, ISecurityProvider provider)
    {
        var listener = settings.Security.Controller;
        return new()
        {
            Security = new()
            {
                Tls = listener?.Protocol.UsesTls() == true ? provider.TlsOf(listener) : null,
                Sasl = OwnCredentials.Of(listener, provider),
            },
        };
    }

    private static async EngineTask<ApiVersionsResponse?> Ask(
        IShard shard, NetworkAddress address, ConnectionOptions options)
    {
        var connection = new BrokerConnection(shard, address, options);
        var request = new ApiVersionsRequest
        {
            ClientSoftwareName = options.SoftwareName,
            ClientSoftwareVersion = options.SoftwareVersion,
            WantsIncarnation = true,
            WantsMembers = true,
        };
        var outcome = await connection.Send<ApiVersionsResponse>(request, new RequestOptions(TimeoutMs));
        connection.Close();
        return outcome.Response;
    }

    private static ClusterTie TieOf(ApiVersionsResponse? response, NodeSettings settings)
    {
        var id = DirectoryIdentity.ClusterId(settings, []);
        if (response is null || (response.StoredClusterId != id && response.ServedClusterId != id))
        {
            return ClusterTie.None;
        }

        // Without a leader, a controller may not have applied the registrations in its log.
        return response.ServedClusterId != id || response.RegisteredNodes.Contains(settings.NodeId.Value)
            ? ClusterTie.Member
            : ClusterTie.Late;
    }
}

/// <summary>What the other controllers know about a node that is about to be formatted.</summary>
internal enum ClusterTie
{
    /// <summary>No controller that responds has metadata of this cluster.</summary>
    None,

    /// <summary>The cluster exists, and no controller reports that this node has run.</summary>
    Late,

    /// <summary>This node has run in the cluster, or may have.</summary>
    Member,
}
