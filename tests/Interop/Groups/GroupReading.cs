using System.Collections.Generic;
using System.Linq;

namespace Testbed.Tests.Interop;

/// <summary>
/// Checks the records that a group's members read against the written records and the committed offsets. A
/// member reads a partition in runs without gaps. Each run starts at the offset committed at that time, or at
/// the first offset if there was none. So a record is read twice only if its first reader died or lost the
/// partition before committing it.
/// </summary>
internal sealed class GroupReading
{
    private readonly WrittenRecords _written;
    private readonly LoggedHistory _history;
    private readonly HashSet<NumberedRecord> _read = [];
    private readonly HashSet<(int Partition, long Offset)> _dropped = [];
    private readonly List<string> _strangeRuns = [];

    public GroupReading(
        IEnumerable<MemberReading> members, WrittenRecords written, LoggedHistory history)
    {
        _written = written;
        _history = history;
        foreach (var member in members)
        {
            var next = Follow(member);
            if (member.DropsNext)
            {
                _dropped.UnionWith(next.Select(static one => (one.Key, one.Value)));
            }
        }
    }

    /// <summary>Records that were read more than once.</summary>
    public int RepeatedCount { get; private set; }

    public int RunCount { get; private set; }

    /// <summary>Runs that begin where nothing had been committed, in words.</summary>
    public IReadOnlyList<string> StrangeRuns => _strangeRuns;

    /// <summary>Returns the records that no member has read.</summary>
    public List<NumberedRecord> Missing() =>
        [.. _written.All.Where(record =>
            !_read.Contains(record) && !_dropped.Contains((record.Partition, record.Offset)))];

    /// <summary>Returns, per partition, the offset after the last record that the member has read.</summary>
    private Dictionary<int, long> Follow(MemberReading member)
    {
        var next = new Dictionary<int, long>();
        var knownMs = member.StartedMs;    // it asks for offsets after this time
        foreach (var record in member.Records)
        {
            if (next.GetValueOrDefault(record.Partition, -1) != record.Offset)
            {
                RunCount++;
                JudgeBegin(record, knownMs);
            }
            next[record.Partition] = record.Offset + 1;
            RepeatedCount += _read.Add(record) ? 0 : 1;
            if (_written.TimeMs(record) is { } timeMs)
            {
                knownMs = long.Max(knownMs, timeMs);
            }
            else
            {
                _strangeRuns.Add($"{record} was never written");
            }
        }
        return next;
    }

    private void JudgeBegin(NumberedRecord first, long sinceMs)
    {
        var commits = _history.CommitsIn(first.Partition);
        var earlierCount = commits.TakeWhile(commit => commit.TimeMs < sinceMs).Count();
        var isCommitted = commits.Skip(int.Max(earlierCount - 1, 0)).Any(one => one.Offset == first.Offset);
        if (!isCommitted && (earlierCount > 0 || first.Offset > 0))
        {
            var latest = earlierCount > 0 ? commits[earlierCount - 1].Offset : 0;
            _strangeRuns.Add($"a member begins with {first}; {latest} was committed before, or a later one");
        }
    }
}
