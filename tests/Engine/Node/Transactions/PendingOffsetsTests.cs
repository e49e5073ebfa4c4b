using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Engine.Node.Transactions;

public sealed class PendingOffsetsTests
{
    private static readonly TopicPartition Orders = new("orders", 0);

    /// <summary>
    /// Each byte is a step of one of three producers: a transactional offset, a commit marker, an abort
    /// marker or a plain commit. The model keeps the whole log, as compaction sees it.
    /// </summary>
    [SeededProperty(MaxTest = 500)]
    public void The_last_committed_record_in_the_log_wins_whatever_the_order_of_markers(byte[] steps)
    {
        var pending = new PendingOffsets();
        var log = new List<(long Producer, bool? IsCommitted)>();
        var visible = -1L;
        foreach (var step in steps)
        {
            var (producer, kind) = (new ProducerId(step % 3), step / 3 % 6);
            if (kind < 3)
            {
                pending.Add(producer, "g", Orders, new CommittedOffset(log.Count, -1, "", 0, Uuid.Zero));
                log.Add((producer.Value, null));
            }
            else if (kind == 3)
            {
                pending.Supersede("g", Orders);
                visible = log.Count;
                log.Add((-1, true));
            }
            else
            {
                var effective = pending.End(producer, isCommit: kind == 4);
                visible = effective.Count > 0 ? effective.Single().Offset.Offset : visible;
                log = log.ConvertAll(one => one == (producer.Value, null) ? (one.Producer, kind == 4) : one);
            }
            Assert.Equal(log.FindLastIndex(static one => one.IsCommitted == true), visible);
            var mayChange = log.FindLastIndex(static one => one.IsCommitted is null) > visible;
            Assert.Equal(mayChange, pending.Of("g").Contains(Orders));
        }
    }
}
