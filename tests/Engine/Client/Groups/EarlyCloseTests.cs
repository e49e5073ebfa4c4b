using System;
using System.Collections.Generic;
using Testbed.Client;
using Testbed.Foundation;
using Xunit;

namespace Testbed.Tests.Engine.Client.Groups;

/// <summary>
/// A consumer closes during its first coordinator lookup, which waits for the creation of __consumer_offsets.
/// A later join would create the group, with a member that stays until its session ends.
/// </summary>
public sealed class EarlyCloseTests
{
    private readonly GroupWorld _world = new(partitions: 1);

    [Theory]
    [InlineData(GroupProtocol.Consumer, null)]
    [InlineData(GroupProtocol.Classic, null)]
    [InlineData(GroupProtocol.Classic, "static")]
    public void A_closed_consumer_does_not_join(GroupProtocol protocol, string? instance) => Assert.Empty(
        GroupsAfter(async cluster =>
        {
            var options = GroupWorld.Options with { Protocol = protocol, InstanceId = instance };
            var consumer = new GroupConsumer(cluster, options, new ConsumerOptions());
            consumer.Subscribe(["t"]);
            await consumer.Poll(1);
            await consumer.Close();
        }));

    [Fact]
    public void A_closed_share_consumer_does_not_join() => Assert.Empty(GroupsAfter(async cluster =>
    {
        var consumer = new ShareConsumer(cluster, new() { GroupId = "g" });
        consumer.Subscribe(["t"]);
        await consumer.Poll(1);
        await consumer.Close();
    }));

    private IReadOnlyList<GroupListing> GroupsAfter(Func<ClusterClient, EngineTask> use) =>
        _world.Run(async () =>
        {
            var cluster = _world.NewClient();
            await use(cluster);
            await _world.Shard.Delay(3_000);
            return (await new GroupAdmin(cluster).List(5_000)).Value!;
        });
}
