using System;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Tests forwarded requests while the active controller does not run.</summary>
public sealed class SlowControllerTests
{
    [LongFact]
    public async Task A_new_topic_is_not_reported_as_existing()
    {
        await using var cluster = await ClusterProcesses.Start(
            new LoopbackNetwork(),
            "controller.quorum.fetch.timeout.ms=10000",
            "broker.session.timeout.ms=30000");
        var quorum = await ClientProgram.Run(cluster.TestbedCommand("quorum", "describe", "--json"));
        var leader = JsonElement.Parse(quorum.Succeeded().Text).GetProperty("leaderId").GetInt32();
        using var http = new NodeHttp(cluster.Node((leader % ClusterProcesses.NodeCount) + 1).HttpUrl);
        await http.Post("/api/topics?name=first", "");

        cluster.Node(leader).Hold();
        var creation = http.Post("/api/topics?name=second", "");
        await Task.Delay(TimeSpan.FromSeconds(3));
        Assert.False(creation.IsCompleted);
        cluster.Node(leader).Release();

        await creation;

        // The list may come from a broker that has not opened the topic yet.
        await Deadline.Until(() => http.Get("/api/topics"), static it => it.Contains("second"));
    }
}
