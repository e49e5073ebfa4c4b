using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using Testbed.Net;
using Testbed.Node.Settings;
using Testbed.Operations;
using Testbed.Server.Monitoring;

namespace Testbed.Runner.Commands.Nodes;

/// <summary>Chooses the cluster id for a new container, if the cluster has one controller.</summary>
/// <remarks>
/// A container that starts without its volume cannot tell that from its first start. With an id that follows
/// from the voters, it would serve an empty cluster under the old one's id. So the controller makes a random
/// id, and the other brokers ask for it.
/// </remarks>
internal static class NewClusterId
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    public static bool AppliesTo(StartSettings source, NodeSettings settings) =>
        source.AreVariables && settings is { ClusterId: null, Voters.Count: 1 }
        && !source.FormatFlags.Any(static it => it.Split('=')[0] is "--cluster-id" or "-t");

    public static async Task<string> Find(NodeSettings settings, ILogger log, CancellationToken stop)
    {
        var controller = settings.Voters[0];
        if (controller.Node == settings.NodeId)
        {
            return ClusterFolder.NewId();
        }
        using (var security = new SecurityProvider(static _ => { }))
        {
            if (security.Load(settings.Security) is { } error)
            {
                throw new CommandException(error.Message, ExitCode.Usage);
            }
        }
        log.Say(
            LogLevel.Information,
            "cluster-id-awaited",
            $"asking controller {controller.Node} at {controller.Address} for the cluster id. If this takes "
                + "long, check that address, and the keys and credentials of the controller listener");
        while (true)
        {
            if (await NodeFormatting.FindClusterId(settings, controller.Address) is { } id)
            {
                return id;
            }
            await Task.Delay(Pause, stop);
        }
    }
}
