using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Node.Boot;
using Testbed.Node.Settings;

namespace Testbed.Net;

/// <summary>Formats the log directories of a node that is not running.</summary>
internal static class NodeFormatting
{
    /// <returns>Null on success; otherwise an error message that names the problem and the fix.</returns>
    public static async Task<string?> Run(NodeSettings settings, NodeFormatOptions options)
    {
        var preflight = new DirectoryPreflight(settings);
        return preflight.Run()
            ?? await OfflineShard.Run(settings.NodeId, preflight.Usable, "formatting", Format)
                .ConfigureAwait(false);

        EngineTask<string?> Format(IShard shard) => NodeFormat.Run(shard, settings, options);
    }

    /// <summary>Asks the given controllers what they know about this node.</summary>
    internal static Task<ClusterTie> FindTie(NodeSettings settings, IReadOnlyList<NetworkAddress> others) =>
        others is []
            ? Task.FromResult(ClusterTie.None)
            : Ask(settings, (shard, security) => FormatProbe.Run(shard, settings, security, others));

    /// <inheritdoc cref="FormatProbe.FindClusterId"/>
    internal static Task<string?> FindClusterId(NodeSettings settings, NetworkAddress controller) =>
        Ask(settings, (shard, security) => FormatProbe.FindClusterId(shard, settings, security, controller));

    /// <summary>Returns the default value while the node's keys are missing.</summary>
    private static async Task<T?> Ask<T>(
        NodeSettings settings, Func<IShard, SecurityProvider, EngineTask<T>> ask)
    {
        T? answer = default;
        using var security = new SecurityProvider(static _ => { });
        if (security.Load(settings.Security) is null)
        {
            await OfflineShard.Run(settings.NodeId, [], "asking the controllers", Work).ConfigureAwait(false);
        }
        return answer;

        async EngineTask<string?> Work(IShard shard)
        {
            answer = await ask(shard, security);
            return null;
        }
    }
}
