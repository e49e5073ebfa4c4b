using System.Linq;
using Testbed.Tests.Engine.Node.Transcripts;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node.Security;

/// <summary>Compares the permissions of every API with those recorded from Apache Kafka.</summary>
public sealed class PermissionTests
{
    [Fact]
    public void Every_API_requires_what_Kafka_requires()
    {
        var lines = new PermissionProbe(new SecuredNode()).Run();

        Assert.Equal(string.Join('\n', PermissionProbe.Recorded), string.Join('\n', lines));
    }

    [Fact]
    public void The_recording_covers_every_API_that_a_node_serves()
    {
        var node = new SecuredNode();
        var served = new[] { ProbeDoor.Broker, ProbeDoor.Controller }
            .SelectMany(door => ((ApiVersionsResponse)node.Ask(door, new ApiVersionsRequest(), 0)!).ApiKeys)
            .Select(static api => $"{(ApiKey)api.ApiKey}");

        Assert.Equal(["ApiVersions"],
            served.Except(PermissionProbe.Requests.Select(static line => line.Split(' ')[1])));
    }

    [Fact]
    public void A_user_without_permissions_changes_nothing()
    {
        var probe = new PermissionProbe(new SecuredNode());
        probe.Prepare([]);
        var before = State(probe);

        probe.SendAll();

        Assert.Equal(before, State(probe));
    }

    /// <summary>The ends of all logs. ApiVersions reports the end of the metadata log.</summary>
    private static string[] State(PermissionProbe probe) =>
    [
        .. new[] { "t", "__consumer_offsets", "__transaction_state" }
            .Select(static topic => $$"""
                > ListOffsets 9 {"topics":[{"name":"{{topic}}","partitions":[{"timestamp":-1}]}]}
                """)
            .Append("""> ApiVersions 3 {"clientSoftwareName":"a","clientSoftwareVersion":"1"}""")
            .SelectMany(line => AnswerText.Of(probe.Tell(line), new IdNames())),
    ];
}
