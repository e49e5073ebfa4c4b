using System;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Tests.Engine.Wire;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Engine.Node.Security;

/// <summary>Sends mutated frames to a simulated node before, during and after a login.</summary>
public sealed class MutatedFrameTests(ITestOutputHelper output)
{
    [Fact]
    public void The_node_survives_keeps_no_buffers_and_answers_only_logins_of_unknown_peers()
    {
        var node = new SecuredNode(MutatedFrames.Settings);
        var (bench, frames) = (node.Bench, new MutatedFrames(TestSeed.Next(output)));
        new PermissionProbe(node).Prepare(
        [
            new(AclResource.Topic, Acl.Wildcard, "User:guest", AclOperation.Read),
            new(AclResource.Cluster, Acl.ClusterName, "User:guest", AclOperation.Describe),
        ]);
        var (leases, count, answered) = (bench.BrokerLeases, MutatedFrames.Count(usual: 10_000), 0L);
        for (var (sent, round) = (0L, 0); sent < count; round++)
        {
            var opening = MutatedFrames.Openings[round % 4];
            var client =
                bench.Connect(round % 5 == 0 ? SecuredNode.ControllerPort + 1 : SecuredNode.GuestPort);
            Array.ForEach(opening, client.Send);
            bench.Until(() => client.Answers.Count == opening.Length);
            for (var isAnswered = true; isAnswered && client.IsOpen; sent++)
            {
                var frame = frames.Next(isLoggedIn: opening.Length == 2);
                client.Answers.Clear();
                client.Send(frame);
                bench.World.RunWhile(
                    () => client is { IsOpen: true, Answers: [] }, bench.World.Now.PlusMs(20));
                isAnswered = client.Answers.Count > 0;
                answered += isAnswered ? 1 : 0;
                Assert.True(!isAnswered || opening.Length == 2 || MutatedFrames.IsOfLogin(frame));
            }
            client.Close();
        }
        bench.RunForMs(Limits.LoginMaxMs);

        Assert.Null(bench.World.Violation);
        Assert.InRange(bench.BrokerLeases, 0, leases);
        Assert.InRange(answered, count / 20, count);
        output.WriteLine($"{count} frames, {answered} responses, {GC.GetTotalMemory(true) >> 20} MiB in use");
    }
}
