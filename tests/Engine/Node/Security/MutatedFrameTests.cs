using System;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Tests.Engine.Wire;
using Testbed.Tests.Shared;
using Testbed.Wire;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Engine.Node.Security;

/// <summary>Sends mutated frames to a simulated node before, during and after a login.</summary>
/// <remarks>
/// For a long run in a heap of 128 MiB, set MUTATED_FRAMES=100000000, DOTNET_GCHeapHardLimit=0x8000000 and
/// DOTNET_gcServer=0. The frames use PLAIN and SCRAM over SASL_PLAINTEXT, so they do not test TLS.
/// MutatedTokenTests sends damaged OAuth tokens.
/// </remarks>
public sealed class MutatedFrameTests(ITestOutputHelper output)
{
    [Fact]
    public void The_node_survives_keeps_no_buffers_and_answers_only_logins_of_unknown_peers()
    {
        var node = new SecuredNode(MutatedFrames.Settings);
        var (bench, probe) = (node.Bench, new PermissionProbe(node));
        probe.Prepare(
        [
            new(AclResource.Topic, Acl.Wildcard, "User:guest", AclOperation.Read),
            new(AclResource.Cluster, Acl.ClusterName, "User:guest", AclOperation.Describe),
        ]);
        var frames = new MutatedFrames(TestSeed.Next(output), probe.TopicId);
        var leases = bench.BrokerLeases;
        var tally = new FrameTally(usual: 20_000, output, static () => GC.GetTotalMemory(true));
        for (var round = 0; !tally.IsComplete; round++)
        {
            var (listener, port) = Door(round);
            var (opening, mutated, isLoggedIn) = frames.NextConnection(listener);
            var client = bench.Connect(port + 1);
            Array.ForEach(opening, client.Send);
            bench.Until(() => client.Answers.Count == opening.Length);
            foreach (var frame in mutated)
            {
                if (!tally.Add(frame, isLoggedIn, IsAnswered(bench, client, frame)))
                {
                    break;
                }
            }
            client.Close();
        }
        bench.RunForMs(Limits.LoginMaxMs);

        Assert.Null(bench.World.Violation);
        Assert.InRange(bench.BrokerLeases, 0, leases);
        tally.AssertManyAnswered();
        tally.AssertSteadyMemory();
    }

    /// <remarks>
    /// A super user may forge transaction markers and the like, so the oracles may object. The node must
    /// still neither throw nor spin. Each node gets few frames, because they soon delete its topic.
    /// </remarks>
    [LongFact]
    [Trait("Set", "Slow")]
    public void No_request_of_a_super_user_crashes_the_node()
    {
        var tally = new FrameTally(usual: 20_000, output, static () => GC.GetTotalMemory(true));
        for (var seed = TestSeed.Next(output); !tally.IsComplete; seed++)
        {
            var node = new SecuredNode(MutatedFrames.Settings);
            var (bench, probe) = (node.Bench, new PermissionProbe(node));
            probe.Prepare([]);
            var frames = new MutatedFrames(seed, probe.TopicId);
            var (client, frame) = (bench.Connect(), Array.Empty<byte>());
            var (listener, port) = (ApiListeners.Broker, NodeBench.BrokerPort);
            for (var sent = 0; sent < 1_000 && bench.World.Violation is null; sent++)
            {
                frame = frames.NextReadable(listener);
                if (!tally.Add(frame, isLoggedIn: true, IsAnswered(bench, client, frame)))
                {
                    client.Close();
                    (listener, port) = Door(sent);
                    client = new RawClient(bench.ClientShard, new NetworkAddress("n1", port));
                    bench.World.RunWhile(() => !client.IsOpen, bench.World.Now.PlusMs(1_000));
                    Assert.True(client.IsOpen || bench.World.Violation is not null, $"seed {seed}");
                }
            }
            bench.World.RunWhile(static () => true, bench.World.Now.PlusMs(3_000));

            Assert.False(
                bench.World.Violation?.Promise.Id
                    is WorldPromises.Assertion or WorldPromises.NoException or WorldPromises.TimeGoesOn,
                $"seed {seed}, frame {Convert.ToHexString(frame)}: {bench.World.Violation}");
        }
        tally.AssertManyAnswered();
    }

    /// <summary>Returns the port of the super user. The guest's port is the next one.</summary>
    private static (ApiListeners Listener, int Port) Door(int round) => round % 5 == 0
        ? (ApiListeners.Controller, SecuredNode.ControllerPort)
        : (ApiListeners.Broker, NodeBench.BrokerPort);

    private static bool IsAnswered(NodeBench bench, RawClient client, byte[] frame)
    {
        client.Answers.Clear();
        client.Send(frame);
        bench.World.RunWhile(() => client is { IsOpen: true, Answers: [] }, bench.World.Now.PlusMs(100));
        return client.Answers.Count > 0;
    }
}
