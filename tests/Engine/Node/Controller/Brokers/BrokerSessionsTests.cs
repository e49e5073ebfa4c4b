using Testbed.Foundation;
using Testbed.Node.Controller;
using Xunit;

namespace Testbed.Tests.Engine.Node;

public sealed class BrokerSessionsTests
{
    private static readonly NodeId Broker = new(1);

    /// <summary>Its connection broke: a heartbeat says that all is well, or its session ends soon.</summary>
    [Fact]
    public void A_broker_in_doubt_has_a_third_of_its_session_left()
    {
        var now = new Instant(0).PlusMs(100_000);
        var sessions = new BrokerSessions(9_000);
        sessions.Put(Broker, new BrokerSession(now, Offset.None, Offset.Zero));
        sessions.Shorten(Broker, now);
        Assert.True(sessions.IsAlive(Broker, now.PlusMs(2_999)));
        Assert.False(sessions.IsAlive(Broker, now.PlusMs(3_000)));
    }
}
