using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

public sealed class ProducerIdBlocksTests
{
    private readonly ControllerBench _bench = new(brokers: 2);

    [Fact]
    public void No_id_is_given_twice()
    {
        Assert.Equal(0, Allocate(1).ProducerIdStart);
        Assert.Equal(1000, Allocate(2).ProducerIdStart);
        _bench.ChangeController();
        Assert.Equal(2000, Allocate(1).ProducerIdStart);
    }

    [Fact]
    public void An_earlier_incarnation_gets_none() =>
        Assert.Equal(ErrorCode.StaleBrokerEpoch, Allocate(1, epochsBack: 1).ErrorCode);

    private AllocateProducerIdsResponse Allocate(int broker, long epochsBack = 0)
    {
        var request = new AllocateProducerIdsRequest
        {
            BrokerId = broker,
            BrokerEpoch = _bench.Image.Broker(new NodeId(broker))!.Epoch - epochsBack,
        };
        return _bench.Decide(draft => ProducerIdBlocks.Respond(draft, request));
    }
}
