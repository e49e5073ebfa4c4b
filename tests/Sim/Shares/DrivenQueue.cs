using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Shares;
using Testbed.Node.Shares;

namespace Testbed.Tests.Sim;

/// <summary>Takes the steps of the specification with the broker's own cores.</summary>
internal sealed class DrivenQueue
{
    private const int LockMs = 1_000;
    private static readonly ShareKey Key = new("g", new Uuid(1, 1), 0);

    private readonly ShareStateTable _table;
    private readonly ShareStateTable _replayed = new(0, static (_, _) => { });
    private readonly List<SharePartitionCore> _leaders = [];
    private readonly Dictionary<int, ShareState> _writes = [];
    private readonly ShareTerms _terms;
    private ShareState? _late;

    public DrivenQueue(int records, int limit)
    {
        _terms = new ShareTerms(LockMs, limit, records);
        _table = new ShareStateTable(updatesPerSnapshot: 1, _replayed.Apply);
        _table.Initialize(Key, stateEpoch: 1, startOffset: 0, wallMs: 0);
    }

    public void Take(QueueStep step)
    {
        var (core, member) = (_leaders.ElementAtOrDefault(step.Leader)!, $"{step.Member}");
        switch (step.Kind)
        {
            case QueueStepKind.Load:
                _table.Read(Key, step.Leader, 0);
                _leaders.Add(new SharePartitionCore(_replayed.Find(Key)!, _terms));
                break;
            case QueueStepKind.Deliver:
                var demand = new ShareDemand(member, 1, 1, IsStrict: true);
                core.Acquire(demand, core.NextOffset!.Value, [new(0, _terms.LocksMax)], default);
                break;
            case QueueStepKind.Accept or QueueStepKind.Release:
                var final = step.Offset % 2 == 0 ? ShareVerdict.Reject : ShareVerdict.Accept;
                var verdict = step.Kind == QueueStepKind.Release ? ShareVerdict.Release : final;
                core.Acknowledge(member, [new(step.Offset, step.Offset + 1, verdict)], default);
                break;
            case QueueStepKind.CloseSession:
                core.Release(member);
                break;
            case QueueStepKind.ExpireLocks:
                core.Expire(default(Instant).PlusMs(LockMs));
                break;
            case QueueStepKind.DeleteFirstRecord:
                core.OnLogStart(1);
                break;
            case QueueStepKind.BeginWrite:
                _writes[step.Leader] = core.BeginWrite();
                break;
            case QueueStepKind.EndWrite:
                core.OnWritten();
                break;
            case QueueStepKind.GiveUpWrite:
                _late = _writes[step.Leader];
                break;
            default:
                _table.Write(Key, step.Kind == QueueStepKind.StoreWrite ? _writes[step.Leader] : _late!, 0);
                break;
        }
    }

    public bool Matches(QueueState state) =>
        _replayed.Find(Key) is { } stored && stored.LeaderEpoch == state.Stored.Epoch
        && Matches(state.Stored.Records, stored.StartOffset, stored.Ranges)
        && state.Leaders.Zip(_leaders).All(static it =>
            Matches(it.First.Records, it.Second.StartOffset, it.Second.Ranges)
            && it.Second.IsStored == it.First.Records.All(static one => one.Saving == QueueSaving.Stored));

    private static bool Matches(
        IEnumerable<QueueRecord> records, long start, IReadOnlyList<ShareRange> ranges) =>
        records.Index().All(it =>
        {
            var (offset, record) = it;
            var range = ranges.FirstOrDefault(one => one.First <= offset && offset < one.End);
            return offset < start || range.IsComplete
                ? record.IsDone
                : !record.IsDone && range.DeliveryCount == record.Deliveries
                    && (range.Member ?? "0") == $"{record.Owner}";
        });
}
