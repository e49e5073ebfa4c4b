using Testbed.Foundation;
using Xunit;

namespace Testbed.Tests.Sim.Oracles;

/// <summary>Tests the inspection of log files after a run has settled.</summary>
public sealed class LogInspectionTests
{
    private const string First = "t-0/00000000000000000000.log";
    private readonly WatchedDisk _node = new();

    [Fact]
    public void A_log_as_it_was_appended_is_innocent()
    {
        _node.Append(
            _node.Open(First),
            TinyBatch.Make(0, 2, epoch: 1, producer: 7, producerEpoch: 0, sequence: int.MaxValue),
            TinyBatch.Make(2, epoch: 1, producer: 7, producerEpoch: 0, sequence: 1),
            TinyBatch.Make(3, epoch: 1),
            TinyBatch.Make(4, epoch: 2, producer: 7, producerEpoch: 1, sequence: 0));
        _node.Append(_node.Open("t-0/00000000000000000005.log"), TinyBatch.Make(5, epoch: 2));
        AssertFound(null);
    }

    [Fact]
    public void A_flipped_bit_is_found()
    {
        var batch = TinyBatch.Make(0);
        batch[^1] ^= 1;
        _node.Append(_node.Open(First), batch);
        AssertFound("L2");
    }

    [Fact]
    public void A_segment_behind_a_gap_is_found()
    {
        _node.Append(_node.Open(First), TinyBatch.Make(0));
        _node.Append(_node.Open("t-0/00000000000000000002.log"), TinyBatch.Make(2));
        AssertFound("S6");
    }

    [Fact]
    public void A_leader_epoch_that_goes_back_is_found()
    {
        var file = _node.Open(First);
        _node.Append(file, TinyBatch.Make(0, epoch: 1));
        _node.Bench.Write(file, file.Length, TinyBatch.Make(1));
        AssertFound("L3");
    }

    [Fact]
    public void A_batch_that_nobody_appended_is_found()
    {
        _node.Bench.Write(_node.Open(First), 0, TinyBatch.Make(0));
        AssertFound("S8");
    }

    [Fact]
    public void An_older_batch_in_the_place_of_a_newer_one_is_found()
    {
        var file = _node.Open(First);
        var older = TinyBatch.Make(0);
        _node.Append(file, older, TinyBatch.Make(0, epoch: 1));
        _node.Bench.Wait(_node.Disk.Truncate(file, older.Length));
        AssertFound("S8");
    }

    [Theory]
    [InlineData(4)]
    [InlineData(6)]
    public void A_producers_batch_that_is_missing_or_there_twice_is_found(int sequence)
    {
        _node.Append(
            _node.Open(First),
            TinyBatch.Make(0, 2, producer: 7, producerEpoch: 0, sequence: 3),
            TinyBatch.Make(2, producer: 7, producerEpoch: 0, sequence: sequence));
        AssertFound("T1");
    }

    [Fact]
    public void After_a_compaction_batches_may_be_gone_but_not_elsewhere()
    {
        var old = _node.Open("t-0/old");
        _node.Append(old, TinyBatch.Make(0, 2), TinyBatch.Make(2, 2), TinyBatch.Make(4, 2));
        Compact(TinyBatch.Make(0, 2), TinyBatch.Make(4, 2));
        AssertFound(null);

        Compact(TinyBatch.Make(0, 2), TinyBatch.Make(4, 1));
        AssertFound("P2");
    }

    private void Compact(params byte[][] survivors)
    {
        var file = _node.Bench.Open($"{First}.cleaned", OpenMode.CreateEmpty);
        foreach (var batch in survivors)
        {
            _node.Bench.Write(file, file.Length, batch);
        }
        _node.Bench.Sync(file);
        _node.Bench.Wait(_node.Disk.Rename($"{First}.cleaned", $"{First}.swap"));
        _node.Bench.Wait(_node.Disk.Rename($"{First}.swap", First));
    }

    private void AssertFound(string? id)
    {
        _node.Oracles.OnRest();
        _node.AssertBroken(id);
    }
}
