using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Sim;
using Testbed.Sim.Plans;
using Testbed.Sim.Recording;
using Testbed.Sim.Runs;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Sim.Recording;

/// <summary>Tests the recording of a run.</summary>
public sealed class RunRecorderTests
{
    private static readonly NodeId One = new(1);

    [LongFact]
    [Trait("Set", "Slow")]
    public void Recording_a_run_does_not_change_it()
    {
        for (ulong seed = 1; seed <= 3; seed++)
        {
            var plain = new PlanRun(Drawn(seed)).Run();
            var run = new PlanRun(Drawn(seed));
            var recorder = RunRecorder.On(run.World);
            Assert.Equal(plain, run.Run());
            Assert.Equal(plain, recorder.Finish().Report);
        }
    }

    [Fact]
    public void Facts_keep_their_fields_and_say_which_partition_they_are_about()
    {
        var recording = Record(
            shard => shard.Trace.Emit(new Told("moved", "topic=a partition=2 to=7")),
            shard => shard.Trace.Emit(new Told("rested", "why=tired")));
        Assert.Equal(
            [
                "0.000000 n1 node-started incarnation=1",
                "0.010000 n1 moved topic=a partition=2 to=7 [a-2]",
                "0.020000 n1 rested why=tired",
            ],
            Lines(recording));
    }

    [Fact]
    public void Numbers_that_a_page_cannot_hold_are_kept_as_text()
    {
        var recording = Record(shard => shard.Trace.Emit(new Told("made", $"id={long.MaxValue} n=-5")));
        Assert.Equal("0.010000 n1 made id=9223372036854775807 n=-5", Lines(recording)[^1]);
    }

    [Fact]
    public void Events_of_one_unit_of_work_have_the_same_step()
    {
        var recording = Record(
            shard =>
            {
                shard.Trace.Emit(new Told("one", "n=1"));
                shard.Trace.Mark("rare");
            },
            shard => shard.Trace.Emit(new Told("two", "n=2")));
        var steps = recording.Events.Steps;
        Assert.Equal(steps[1], steps[2]);
        Assert.True(steps[2] < steps[3]);
        Assert.Equal("0.010000 n1 rare", Lines(recording)[2]);
    }

    [Theory]
    [InlineData("kind=pause node=1 forMs=500", "3 pause 1 0.010000-0.510000")]
    [InlineData("kind=stall from=1 to=2 forMs=500", "3 stall 1,2 0.010000-0.510000")]
    [InlineData("kind=partition side=[1,102] forMs=500", "3 partition 1,102 0.010000-0.510000")]
    [InlineData("kind=power-cut node=1 downMs=70", "3 power-cut 1 0.010000-0.080000")]
    [InlineData("kind=connection-reset one=1 other=2", "3 connection-reset 1,2 0.010000-0.010000")]
    public void Faults_have_nodes_a_beginning_and_an_end(string fields, string span)
    {
        var recording = Record(shard => shard.Trace.Emit(new Told("fault-began", $"fault=3 {fields}")));
        Assert.Equal([span], recording.Faults.Select(Describe));
    }

    [Fact]
    public void A_fault_is_over_when_that_is_told()
    {
        var recording = Record(
            shard => shard.Trace.Emit(new Told("fault-began", "fault=3 kind=pause node=1 forMs=500")),
            shard => shard.Trace.Emit(new Told("fault-ended", "fault=3")));
        Assert.Equal(["3 pause 1 0.010000-0.020000"], recording.Faults.Select(Describe));
    }

    [Fact]
    public void The_broken_promise_is_the_last_event()
    {
        var world = new World(seed: 1);
        var recorder = RunRecorder.On(world);
        world.AddNode(One, _ => { });
        world.At(new Instant(0).PlusMs(5), () => world.Fail(new BrokenPromise("P1", "all is well"), One));
        world.RunForMs(10);
        Assert.Equal("0.005000 n1 violation promise=P1 words=all is well", Lines(recorder.Finish())[^1]);
    }

    [Fact]
    public void Replicas_are_known_as_their_nodes_show_them_and_are_gone_while_these_are_down()
    {
        var drawn = Drawn(5);
        var plan = drawn with
        {
            Faults = [],
            Clients = [.. drawn.Clients.Where(static client => client is not GroupMemberPlan)],
        };
        var run = new PlanRun(plan);
        var recorder = RunRecorder.On(run.World);
        run.World.At(new Instant(0).PlusMs(3_000), () => run.World.Crash(One, CrashKind.Process));
        run.World.At(new Instant(0).PlusMs(3_500), () => run.World.Restart(One));
        run.Run();
        var recording = recorder.Finish();

        var partitions = plan.Topics.Sum(topic => topic.Partitions);
        var shown = run.World.Node(One).View!.Partitions.ToList();
        Assert.Equal(partitions, shown.Count);
        Assert.Equal(shown, StatesAt(recording, run.World.Now));
        Assert.Equal(partitions, StatesAt(recording, new Instant(0).PlusMs(2_999)).Count);
        Assert.Empty(StatesAt(recording, new Instant(0).PlusMs(3_001)));
        Assert.Equal([One], recording.Nodes.Where(node => node.IsBroker).Select(node => node.Id));
    }

    [Fact]
    public void Messages_and_disk_operations_are_events_too()
    {
        var run = new PlanRun(Drawn(5) with { Faults = [] });
        var recorder = RunRecorder.On(run.World);
        run.Run();
        var recording = recorder.Finish();

        var lines = Lines(recording);
        var name = recording.Changes[0].View!.Value.Partition.ToString();
        Assert.Contains(lines, line =>
            line.Contains($" disk-sync disk=data path={name}/") && line.EndsWith($"[{name}]"));
        var arrived = recording.Messages.Count(message => message.ReceivedAt is not null);
        Assert.InRange(arrived, recording.Messages.Count * 9 / 10, recording.Messages.Count);
        Assert.Equal(arrived, lines.Count(line => line.Contains(" message-received ")));
        Assert.All(recording.Messages.Where(message => message.Message.IsResponse), response =>
        {
            var request = recording.Messages[(int)response.Message.RequestNumber - 1];
            Assert.Equal(request.Message.CorrelationId, response.Message.CorrelationId);
            Assert.True(request.ReceivedAt <= response.SentAt);
        });
    }

    private static List<PartitionView> StatesAt(RunRecording recording, Instant time)
    {
        var last = new SortedDictionary<int, PartitionView?>();
        foreach (var change in recording.Changes.TakeWhile(change => change.Time <= time))
        {
            last[change.Partition] = change.View;
        }
        return last.Values.OfType<PartitionView>()
            .OrderBy(view => view.Partition.Topic, StringComparer.Ordinal)
            .ThenBy(view => view.Partition.Partition).ToList();
    }

    /// <summary>A run of one node that does one thing every ten milliseconds.</summary>
    private static RunRecording Record(params Action<IShard>[] deeds)
    {
        var world = new World(new WorldOptions { Seed = 1 });
        var recorder = RunRecorder.On(world);
        world.AddNode(One, shard =>
        {
            for (var i = 0; i < deeds.Length; i++)
            {
                var deed = deeds[i];
                shard.SetTimer(shard.Now.PlusMs(10 * (i + 1)), new Does(() => deed(shard)), 0);
            }
        });
        world.RunForMs(1_000);
        Assert.Null(world.Violation);
        return recorder.Finish();
    }

    private static List<string> Lines(RunRecording recording)
    {
        var lines = new List<string>();
        var at = 0;
        for (var i = 0; i < recording.Events.Count; i++)
        {
            var shape = recording.Shapes[recording.Events.Shapes[i]];
            var line = $"{new Instant(recording.Events.Ticks[i])} n{recording.Events.Nodes[i]} {shape.Name}";
            foreach (var field in shape.Fields)
            {
                var value = recording.Events.Values[at++];
                line += $" {field.Name}={(field.IsText ? recording.Texts[(int)value] : value)}";
            }
            var partition = recording.Events.Partitions[i];
            lines.Add(partition < 0 ? line : $"{line} [{recording.Partitions[partition]}]");
        }
        return lines;
    }

    private static string Describe(FaultSpan fault) =>
        $"{fault.Id} {fault.Kind} {string.Join(',', fault.Nodes)} {fault.Begin}-{fault.End}";

    /// <summary>In the order of time, as the tests look at certain moments.</summary>
    private static Plan Drawn(ulong seed) =>
        PlanDraw.Of(seed, SearchMode.Fixed, durationMs: 6_000, orders: OrderShare.None);
}
