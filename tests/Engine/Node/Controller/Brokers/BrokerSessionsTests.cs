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

    [Theory]
    [InlineData(4_000, 3_000)]
    [InlineData(2_500, 2_500)]
    public void A_broken_connection_leaves_time_for_the_next_heartbeat(long timeoutMs, long leftMs)
    {
        var now = new Instant(0).PlusMs(100_000);
        var sessions = new BrokerSessions(timeoutMs) { HeartbeatIntervalMs = 2_000 };
        sessions.Put(Broker, new BrokerSession(now, Offset.None, Offset.Zero));
        sessions.Shorten(Broker, now);
        Assert.True(sessions.IsAlive(Broker, now.PlusMs(leftMs - 1)));
        Assert.False(sessions.IsAlive(Broker, now.PlusMs(leftMs)));
    }
}
