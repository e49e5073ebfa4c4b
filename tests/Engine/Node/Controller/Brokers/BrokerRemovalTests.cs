using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

public sealed class BrokerRemovalTests
{
    private readonly ControllerBench _bench = new(brokers: 3, minInSync: 2);

    [Fact]
    public void A_broker_that_is_forgotten_counts_for_nothing()
    {
        _bench.Create("t", [1, 2]);
        _bench.Kill(1);
        Assert.Equal("2 isr 2 elr 1", _bench.State());

        Assert.Equal(ErrorCode.None, Remove(1));

        Assert.Equal("2 isr 2", _bench.State());
        Assert.Equal([1, 2], _bench.Partition().Replicas);
        Assert.Null(_bench.Image.Broker(new NodeId(1)));
        Assert.Equal(ErrorCode.BrokerIdNotRegistered, Remove(1));
    }

    private ErrorCode Remove(int id) => _bench.Decide(draft => BrokerRemoval.Respond(
        draft, _bench.Core.Sessions, new UnregisterBrokerRequest { BrokerId = id })).ErrorCode;
}
