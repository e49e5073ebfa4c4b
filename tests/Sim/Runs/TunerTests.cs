using System.Collections.Generic;
using System.Linq;
using Testbed.Node.Controller;
using Testbed.Node.Coordinators;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;
using Xunit;

namespace Testbed.Tests.Sim.Runs;

/// <summary>Topics get other settings while they are used.</summary>
public sealed class TunerTests
{
    [Fact]
    public void Nothing_is_lost_and_the_plans_settings_are_back_at_the_end()
    {
        var topic = SmallPlan.With().Topics[0];
        var run = Tuned(topic.Name);

        Assert.Null(run.Run().Violation);

        Assert.True(run.World.Trace.Marks.GetValueOrDefault("client.topic-tuned") > 10);
        var set = run.NewestMetadata.Configs(new(ConfigResourceType.Topic, topic.Name));
        Assert.Equal(topic.Configs.Add("min.insync.replicas", "2"), set);
    }

    [Fact]
    public void The_topic_of_offsets_stays_compacted_at_the_end()
    {
        var run = Tuned(GroupCoordinator.Topic);

        Assert.Null(run.Run().Violation);

        Assert.True(run.World.Trace.Marks.GetValueOrDefault("client.topic-tuned") > 10);
        var set = run.NewestMetadata.Configs(new(ConfigResourceType.Topic, GroupCoordinator.Topic));
        Assert.Equal("compact", set["cleanup.policy"]);
        Assert.DoesNotContain("retention.ms", set.Keys);
    }

    private static PlanRun Tuned(string topic)
    {
        var plan = SmallPlan.With(new ProcessCrash(2, DownMs: 700) { Id = 1, AtMs = 1_500 });
        var member = new GroupMemberPlan { Id = 501, Topic = plan.Topics[0].Name, Group = "readers" };
        return new PlanRun(plan with
        {
            Nodes = [.. Enumerable.Range(1, 3).Select(static id => new NodePlan { Id = id })],
            Topics = [plan.Topics[0] with { Replicas = 3 }],
            Clients = [.. plan.Clients, member, new TunerPlan { Id = 405, Topic = topic, PauseMsMax = 100 }],
        });
    }
}
