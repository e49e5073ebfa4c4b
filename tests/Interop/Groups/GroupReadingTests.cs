using System.Collections.Generic;
using System.Linq;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Tests that <see cref="GroupReading"/> detects groups that read incorrectly.</summary>
public sealed class GroupReadingTests
{
    private const int CommittedOffset = 5;
    private const long CommittedMs = 1_000;

    private readonly List<NumberedRecord> _records =
        [.. Enumerable.Range(0, 10).Select(static offset => new NumberedRecord(0, offset, offset))];

    [Theory]
    [InlineData(CommittedOffset, CommittedMs + 1, true)]
    [InlineData(0, CommittedMs + 1, false)]
    [InlineData(0, CommittedMs - 1, true)]    // it may have asked before the commit
    [InlineData(CommittedOffset - 1, CommittedMs + 1, false)]
    [InlineData(CommittedOffset + 1, CommittedMs - 1, false)]
    public void A_member_begins_with_what_was_committed_when_it_came(int offset, long startedMs, bool isRight)
    {
        var reading = Read(new MemberReading(0, _records), new MemberReading(startedMs, _records[offset..]));
        Assert.Equal(isRight, reading.StrangeRuns.Count == 0);
        Assert.Equal(_records.Count - offset, reading.RepeatedCount);
    }

    [Fact]
    public void A_member_that_loses_its_place_is_found()
    {
        // The last record was written after the commit, so who has read it must know of the commit.
        var reading = Read(new MemberReading(0, [.. _records, .. _records]));
        Assert.Single(reading.StrangeRuns);
    }

    [Fact]
    public void A_record_that_nobody_reads_is_found_unless_kcat_has_dropped_it()
    {
        var first = new MemberReading(0, _records[..4]);
        var second = new MemberReading(0, _records[CommittedOffset..]);
        Assert.Equal([_records[4]], Read(first, second).Missing());
        Assert.Empty(Read(first with { DropsNext = true }, second).Missing());
    }

    [Fact]
    public void A_partition_with_two_owners_is_found()
    {
        var history = new LoggedHistory();
        history.Add([Owned("one", 0, 1)]);
        history.Add([Owned("one", 0), Owned("other", 1)]);
        Assert.Empty(history.Conflicts);
        history.Add([Owned("other", 0, 1)]);
        Assert.Equal(["generation 3: partition 0 is of one and other"], history.Conflicts);
    }

    private static (ICoordinatorKey Key, ICoordinatorValue? Value) Owned(
        string member, params int[] partitions) =>
    (
        new ConsumerGroupCurrentMemberAssignmentKey { GroupId = "group", MemberId = member },
        new ConsumerGroupCurrentMemberAssignmentValue
        {
            AssignedPartitions = [new() { Partitions = [.. partitions] }],
        }
    );

    private GroupReading Read(params MemberReading[] members)
    {
        var history = new LoggedHistory();
        history.Add(
        [
            (new OffsetCommitKey { Group = "group", Topic = "topic", Partition = 0 },
                new OffsetCommitValue { Offset = CommittedOffset, CommitTimestamp = CommittedMs }),
        ]);
        var written = _records.ToDictionary(
            static record => record, static record => record.Offset == 9 ? CommittedMs + 1 : record.Offset);
        return new GroupReading(members, new WrittenRecords(written), history);
    }
}
