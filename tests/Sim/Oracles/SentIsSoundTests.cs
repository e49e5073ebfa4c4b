using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Sim.Oracles;
using Xunit;

namespace Testbed.Tests.Sim.Oracles;

/// <summary>Tests the oracle that checks the batches that a broker sends from a corrupted disk.</summary>
public sealed class SentIsSoundTests
{
    private const string Directory = "t-0";
    private const string Segment = "t-0/00000000000000000000.log";
    private readonly Pair _pair = Pair.New(seed: 1);

    public SentIsSoundTests()
    {
        var sound = new SentIsSound();
        _pair.World.Trace.AddOracle(sound);
        _pair.World.Trace.AddSendWatcher(sound);
        var disk = _pair.Client.Shard.Disks[0];
        _ = disk.CreateDirectory(Directory);
        _pair.World.RunForMs(100);
        var file = Open();
        _ = disk.Write(file, 0, [TinyBatch.Make(0), TinyBatch.Make(1), TinyBatch.Make(2)]);
        _pair.World.RunForMs(100);
        FlipBit(ofBatch: 1);
    }

    [Fact]
    public void A_damaged_batch_is_sent_to_nobody()
    {
        _pair.World.Crash(Pair.ClientId, CrashKind.Process);
        _pair.World.Restart(Pair.ClientId);
        _pair.World.RunForMs(100);
        Send(TinyBatch.SizeBytes * 2, TinyBatch.SizeBytes);
        Send(0, TinyBatch.SizeBytes);
        Assert.Null(_pair.World.Violation);

        Send(0, TinyBatch.SizeBytes * 2);
        Assert.Equal("L2", _pair.World.Violation?.Promise.Id);
    }

    [Fact]
    public void Damage_to_what_the_process_has_written_itself_is_not_its_fault()
    {
        Send(0, TinyBatch.SizeBytes * 3);
        Assert.Null(_pair.World.Violation);
    }

    private IFile Open()
    {
        var opened = _pair.Client.Shard.Disks[0].Open(Segment, OpenMode.OpenOrCreate);
        _pair.World.RunForMs(100);
        return opened.Result.File!;
    }

    private void FlipBit(int ofBatch)
    {
        const int millionthsPerBatch = 1_000_000 / 3;
        const int middle = millionthsPerBatch / 2;
        var device = _pair.World.Node(Pair.ClientId).Disks[0];
        Assert.Equal(Segment, device.FlipBit(".log", (ofBatch * millionthsPerBatch) + middle));
        _pair.World.Damage.Add(device, _pair.World.Now);
        _pair.World.RunForMs(1);
    }

    private void Send(int start, int count)
    {
        _pair.Connect();
        _pair.World.RunForMs(1_000);
        _pair.Client.Connection!.SendFile(new FileRange(Open(), start, count));
        _pair.World.RunForMs(1_000);
    }
}
