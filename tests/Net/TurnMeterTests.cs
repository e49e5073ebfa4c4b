using System;
using Testbed.Net;
using Xunit;

namespace Testbed.Tests.Net;

/// <summary>The load and the longest turn of a shard cover its last minute.</summary>
public sealed class TurnMeterTests
{
    private const long Second = TimeSpan.TicksPerSecond;

    [Fact]
    public void A_long_turn_shows_for_a_minute_and_stays_in_the_total()
    {
        var meter = new TurnMeter();
        meter.Begin(1 * Second);
        meter.End(3 * Second);
        meter.Begin(9 * Second);
        meter.End(10 * Second);

        Assert.Equal(
            new(0, TimeSpan.FromSeconds(3), 0.1, TimeSpan.FromSeconds(2)), meter.Read(0, 30 * Second));
        Assert.Equal(TimeSpan.FromSeconds(1), meter.Read(0, 69 * Second).LongestTurn);
        Assert.Equal(new(0, TimeSpan.FromSeconds(3), 0, TimeSpan.Zero), meter.Read(0, 80 * Second));
    }

    [Fact]
    public void A_late_wake_up_is_a_stall_but_no_work()
    {
        var meter = new TurnMeter();
        meter.Begin(6 * Second, dueTicks: 2 * Second);
        meter.End(7 * Second);
        meter.Begin(8 * Second, dueTicks: 9 * Second);
        meter.End(9 * Second);

        Assert.Equal(
            new(0, TimeSpan.FromSeconds(2), 0.1, TimeSpan.FromSeconds(5)), meter.Read(0, 20 * Second));
    }
}
