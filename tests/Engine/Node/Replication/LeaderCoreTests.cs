using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Node.Replication;
using Xunit;

namespace Testbed.Tests.Engine.Node.Replication;

/// <summary>Broker 1 leads 1, 2 and 3; each line of a test is something that it hears.</summary>
public sealed class LeaderCoreTests
{
    private const long LagMaxMs = 1_000;

    private readonly SortedSet<int> _out = [];    // brokers that take no part
    private LeaderSettings _terms = new(LagMaxMs, MinInSync: 1);
    private Instant _now = new Instant(0).PlusMs(5_000);

    [Fact]
    public void What_all_in_sync_have_is_committed()
    {
        var core = Lead(1, 2, 3);
        Write(core, 10);
        Assert.Equal(0, core.HighWatermark.Value);
        Fetch(core, 2, 10);
        Assert.Equal(0, core.HighWatermark.Value);
        Fetch(core, 3, 7);
        Assert.Equal(7, core.HighWatermark.Value);
        Fetch(core, 3, 10);
        Assert.Equal(10, core.HighWatermark.Value);
    }

    [Fact]
    public void Nothing_is_committed_with_too_few_in_sync()
    {
        _terms = _terms with { MinInSync = 2 };
        var core = Lead(1);
        Assert.False(core.HasEnoughInSync(_terms));
        Write(core, 10);
        Assert.Equal(0, core.HighWatermark.Value);

        core.OnAssigned(core.Assignment with { PartitionEpoch = 1, Isr = [1, 2] }, _now);
        Fetch(core, 2, 8);
        Assert.Equal(8, core.HighWatermark.Value);
    }

    [Fact]
    public void Who_lags_for_too_long_is_proposed_to_leave_and_counts_until_that_is_decided()
    {
        var core = Lead(1, 2, 3);
        Write(core, 10);
        Fetch(core, 2, 10);
        Assert.Null(core.Propose(_terms, _now));
        _now = _now.PlusMs(LagMaxMs + 1);
        Fetch(core, 2, 10);
        Assert.Equal([1, 2], core.Propose(_terms, _now));
        Assert.Null(core.Propose(_terms, _now));
        Fetch(core, 2, 10);
        Assert.Equal(0, core.HighWatermark.Value);

        core.OnAssigned(core.Assignment with { PartitionEpoch = 1, Isr = [1, 2] }, _now);
        Fetch(core, 2, 10);
        Assert.Equal(10, core.HighWatermark.Value);
    }

    [Fact]
    public void A_follower_joins_only_after_it_has_deleted_what_the_leader_has()
    {
        var core = Lead(1, 2);
        Write(core, 10);
        core.LogStart = new Offset(4);

        core.OnFetched(3, brokerEpoch: -1, new Offset(10), logStart: Offset.Zero, _now);
        Assert.Null(core.Propose(_terms, _now));
        core.OnFetched(3, brokerEpoch: -1, new Offset(10), core.LogStart, _now);
        Assert.Equal([1, 2, 3], core.Propose(_terms, _now));
    }

    [Fact]
    public void Who_has_caught_up_is_proposed_to_come_in_and_counts_at_once()
    {
        var core = Lead(1, 2);
        Write(core, 10);
        Fetch(core, 2, 10);
        Fetch(core, 3, 4);
        Assert.Null(core.Propose(_terms, _now));
        Fetch(core, 3, 10);
        Assert.Equal([1, 2, 3], core.Propose(_terms, _now));
        Write(core, 20);
        Fetch(core, 2, 20);
        Assert.Equal(10, core.HighWatermark.Value);

        core.Withdraw();
        _out.Add(3);
        Fetch(core, 2, 20);
        Assert.Equal(20, core.HighWatermark.Value);
        Assert.Null(core.Propose(_terms, _now));
    }

    [Fact]
    public void Who_lacks_the_epochs_beginning_does_not_come_in()
    {
        var core = new LeaderCore(1, Of(1), new Offset(9), new Offset(9), new Offset(5), IsActive, _now);
        core.Commit(_terms with { MinInSync = 2 }, _now);
        Fetch(core, 2, 7);
        Assert.Null(core.Propose(_terms, _now));
    }

    /// <summary>It may have lost since what it had then (KIP-903).</summary>
    [Fact]
    public void A_fetch_that_comes_late_from_an_earlier_life_says_nothing()
    {
        var core = Lead(1, 2);
        Write(core, 10);
        core.OnFetched(2, 8, new Offset(4), Offset.Zero, _now);
        Assert.False(core.OnFetched(2, 7, new Offset(10), Offset.Zero, _now));
        Assert.Equal(4, core.Followers[0].End.Value);
    }

    [Fact]
    public void The_worst_demoted_followers_leave_as_far_as_the_minimum_allows()
    {
        var terms = _terms with { Demoted = [3, 2] };

        Assert.Equal([1], Lead(1, 2, 3).Propose(terms, _now)!);
        Assert.Equal([1, 2], Lead(1, 2, 3).Propose(terms with { MinInSync = 2 }, _now)!);
    }

    [Fact]
    public void Tombstones_may_go_where_every_replica_has_compacted()
    {
        var core = Lead(1, 2);
        core.OnCompacted(2, new Offset(8));
        Assert.Equal(0, core.CompactedByAll(new Offset(9)).Value);    // 3 is a replica, in sync or not
        core.OnCompacted(3, new Offset(5));
        Assert.Equal(5, core.CompactedByAll(new Offset(9)).Value);
        Assert.Equal(4, core.CompactedByAll(new Offset(4)).Value);
    }

    private static Assignment Of(params int[] isr) => new(new LeaderEpoch(3), 0, [1, 2, 3], isr);

    private LeaderCore Lead(params int[] isr) =>
        new(1, Of(isr), Offset.Zero, Offset.Zero, Offset.Zero, IsActive, _now);

    private bool IsActive(int broker, long epoch) => !_out.Contains(broker);

    private void Write(LeaderCore core, long end)
    {
        core.OnWritten(new Offset(end));
        core.OnStored(new Offset(end));
        core.Commit(_terms, _now);
    }

    private void Fetch(LeaderCore core, int broker, long from)
    {
        core.OnFetched(broker, 7, new Offset(from), Offset.Zero, _now);
        core.Commit(_terms, _now);
    }
}
