using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Groups;
using Testbed.Sim.Oracles;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;
using Testbed.Sim.Strict;
using Testbed.Tests.Sim.Clusters;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Sim.Oracles;

/// <summary>Rare states of a correct node, which sweeps reach only by luck.</summary>
public sealed class FalseAlarmTests
{
    [Theory]
    [InlineData("leader", true)]
    [InlineData("follower", false)]
    [InlineData("offline", null)]
    public void The_load_of_a_log_that_has_gone_offline_may_still_run(string role, bool? isLoading)
    {
        var (bench, zero) = (new Bench(1), Offset.Zero);
        var node = bench.World.Node(Bench.Id);
        node.View = new ShownPartition(new(new("t", 0), role, new(0), "1", zero, zero, zero, zero));

        Assert.Equal(isLoading, CoordinatorTerm.IsLoading(node.Shard!, "t", loadedCount: 0));
    }

    [Fact]
    public void The_newest_metadata_is_followed_after_damage_to_the_metadata_log()
    {
        var (bench, brokers) = (new Bench(1), new BrokersTakePart());
        bench.World.Damage.Add(bench.World.Node(Bench.Id).Disks[0], bench.World.Now);

        brokers.Check(bench.World, Bench.Id, new MetadataImage { AppliedEnd = new Offset(7) });

        Assert.Equal(7, brokers.Newest.AppliedEnd.Value);
    }

    [Fact]
    public void The_classic_group_that_replaces_a_streams_group_has_a_record_in_generation_0()
    {
        var group = new ClassicGroup("g") { State = ClassicState.Empty };
        Assert.False(LiveGroup.IsSettled(group));

        group.Recorded = new GroupMetadataValue();

        Assert.True(LiveGroup.IsSettled(group));
    }

    [Fact]
    public void Damage_that_tries_a_procedure_ends_with_it_also_if_the_procedure_is_refused()
    {
        var plan = PlanText.Read("""
            {
              "version": 1, "seed": 1, "isStrict": true, "durationMs": 2000,
              "nodes": [{"id":1,"roles":["broker"],"settings":{"log.scrub.interval.ms":"8000"}}, {"id":2}],
              "topics": [{"name":"t","replicas":2,"partitions":1}],
              "clients": [
                {"kind":"producer","id":101,"topic":"t"},
                {"kind":"maintainer","id":620,"topic":"t","atMs":1500,
                 "tasks":[{"procedure":"replace-disk","nodes":[2],"danger":"copies-rotten"}]}]
            }
            """);
        var run = new PlanRun(plan);

        Assert.Null(run.Run().Violation);

        Assert.True(run.World.Trace.Marks.ContainsKey("copies-rotten"));
    }

    [Fact]
    public void Retention_is_no_loss_after_damage_that_tries_a_procedure()
    {
        var plan = PlanText.Read("""
            {
              "version": 1, "seed": 1, "isStrict": true, "durationMs": 1000,
              "nodes": [
                {"id":1,"roles":["broker"],"settings":{"log.retention.check.interval.ms":"500"}},
                {"id":2,"settings":{"log.retention.check.interval.ms":"500"}}],
              "topics": [
                {"name":"t","replicas":2,"partitions":1,
                 "configs":{"retention.ms":"39000","segment.ms":"300"}}],
              "clients": [
                {"kind":"producer","id":101,"topic":"t"},
                {"kind":"maintainer","id":620,"topic":"t","atMs":1500,"tasks":[
                  {"procedure":"replace-disk","nodes":[2],"danger":"copies-rotten"},
                  {"procedure":"restart","nodes":[1]}, {"procedure":"restart","nodes":[1]}]}]
            }
            """);
        var run = new PlanRun(plan);

        Assert.Null(run.Run().Violation);

        Assert.True(run.World.Trace.Marks.ContainsKey("retention-deleted"));
    }

    [Fact]
    public void The_store_may_take_minutes_to_become_tidy_with_the_default_interval()
    {
        var plan = PlanText.Read("""
            {
              "version": 1, "seed": 1, "isStrict": true, "durationMs": 4000, "convergeMs": 60000,
              "nodes": [{"id":1,"settings":{"remote.log.storage.url":"file:///simulated"}}],
              "topics": [{"name":"t","configs":{"remote.storage.enable":"true","segment.ms":"1000"}}],
              "clients": [{"kind":"producer","id":101,"topic":"t","pauseMsMax":300}]
            }
            """);
        var run = new PlanRun(plan);

        Assert.Null(run.Run().Violation);

        Assert.True(run.World.Promises.Of(TierOracles.Tidy) > 0);
        Assert.True(run.World.Now > new Instant(0).PlusMs(plan.DurationMs + plan.ConvergeMs));
    }

    [Fact]
    public void A_controller_that_joins_by_itself_is_refused_while_it_catches_up()
    {
        const string Joins = """ "settings": {"controller.quorum.auto.join.enable":"true"} """;
        var run = new PlanRun(PlanText.Read($$"""
            {
              "version": 1, "seed": 1, "isStrict": true, "durationMs": 8000, "convergeMs": 60000,
              "format": {"voters":[1]},
              "knobs": {"metadataReadBytes":1,"asksWithoutEnvelope":1},
              "nodes": [{"id":1}, {"id":2,{{Joins}}}],
              "topics": [{"name":"t","partitions":40}],
              "clients": [{"kind":"producer","id":101,"topic":"t","pauseMsMax":300}],
              "faults": [{"kind":"slow-link","id":1,"from":1,"to":2,"bytesPerSecond":4000,"forMs":5000}]
            }
            """));

        Assert.Null(run.Run().Violation);

        Assert.Contains("quorum.join-refused", run.World.Trace.Marks.Keys);
    }

    [Fact]
    public void A_lagging_replica_progresses_while_it_writes_what_it_has_appended()
    {
        var bench = new ClusterBench(seed: 1, count: 1);
        bench.Run(() => bench.Admin.CreateTopics([new NewTopic("t", 2, 1)], 5_000));
        bench.SendAll(new TopicPartition("t", 1), count: 5);
        var partitions = bench.Node(bench.Running).Partitions;
        var (own, ahead) = (partitions.Find("t", 0)!.Log, partitions.Find("t", 1)!.Log);
        var producer = new Producer(bench.Cluster, new ProducerOptions { LingerMs = 0 });
        var record = new ProducerRecord("t", null, new byte[1]) { Partition = 0 };
        bench.Do(() => producer.Send(record, new ToldResults(), 0));
        bench.Until(() => own.WrittenEnd < own.EndOffset);
        var before = ClusterSettles.LagOf(own, ahead);

        bench.Until(() => own.WrittenEnd == own.EndOffset);

        Assert.NotEqual(before, ClusterSettles.LagOf(own, ahead));
    }
}
