using System;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Sim.Broker;

/// <summary>The simulated object store passes the tests of the real ones.</summary>
public sealed class SimStoreTests : ObjectStoreContract
{
    [Theory]
    [MemberData(nameof(Cases))]
    public Task The_store_keeps_the_contract(string name) => Check(name);

    private protected override Task Run(Func<IShard, IObjectStore, EngineTask> body)
    {
        var world = new World(1);
        world.Store.Bucket.PageSize = PageEntries;
        var isDone = false;
        world.AddNode(new NodeId(1), shard => _ = Follow(shard));
        world.RunWhile(() => !isDone, world.Now.PlusMs(60_000));
        Assert.True(isDone, $"{world.Error}");
        return Task.CompletedTask;

        async EngineTask Follow(IShard shard)
        {
            await body(shard, world.Store.Connect((SimShard)shard));
            isDone = true;
        }
    }
}
