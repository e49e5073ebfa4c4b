using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Sim.Runs;

/// <summary>The procedures of `testbed maintain` on three controllers and three separate brokers.</summary>
public sealed class MaintenanceTests
{
    private const int Controller = 1;
    private const int Broker = 4;

    [Theory]
    [InlineData("Restart", new[] { Controller, Broker }, 7)]
    [InlineData("Drain", new[] { Broker }, 2)]
    [LongData("Remove", new[] { Broker }, 6)]
    [InlineData("Remove", new[] { Controller }, 4)]
    [LongData("ReplaceDisk", new[] { Controller }, 6)]
    [LongData("Backup", new[] { 1, 2, 3, 4, 5, 6 }, 18)]
    [LongData("Restore", new[] { 1, 2, 3, 4, 5, 6 }, 18)]
    public void A_procedure_continues_after_a_kill_at_each_step(string kind, int[] nodes, int stepCount)
    {
        var task = new MaintenanceTask(Enum.Parse<MaintenanceKind>(kind), nodes);
        var killCount = 0L;
        for (var step = 1; step <= stepCount; step++)
        {
            var marks = Run(PlanOf(Operator(task) with { KilledAfter = [step] }) with { Seed = (ulong)step });

            Assert.Contains($"procedure-{task.Name}", marks.Keys);
            killCount += marks.GetValueOrDefault("procedure-killed");
        }
        Assert.InRange(killCount, stepCount / 2, stepCount);    // a late kill finds the procedure complete
    }

    [Theory]
    [InlineData(Controller)]
    [InlineData(Broker)]
    public void A_dead_node_is_removed_and_added_again(int node)
    {
        var marks = Run(PlanOf(Operator(new(MaintenanceKind.Remove, [node]) { Danger = Danger.NodeDead })));

        Assert.Contains("procedure-remove", marks.Keys);
        Assert.Contains("procedure-add", marks.Keys);
    }

    [Fact]
    public void A_restart_stops_no_node_while_a_separate_controller_is_down()
    {
        var plan = PlanOf(Operator(new(MaintenanceKind.Restart, [2]))) with
        {
            DurationMs = 60_000,
            Faults = [new ProcessCrash(Controller, DownMs: 57_000) { Id = 1, AtMs = 2_900 }],
        };

        var marks = Run(plan);

        Assert.Contains("procedure-stopped", marks.Keys);
        Assert.Equal(1, marks["operator-stop"]);
    }

    [Theory]
    [InlineData("Fails")]
    [InlineData("FailsLate")]
    [InlineData("Hangs")]
    public void A_backup_leaves_no_node_stopped_after_a_command_that_goes_wrong(string effect)
    {
        var task = new MaintenanceTask(MaintenanceKind.Backup, [1, 2, 3, 4, 5, 6]);
        foreach (var number in (int[])[1, 6, 7, 14])
        {
            var fault = new CommandFault(number, Enum.Parse<CommandEffect>(effect));
            var marks = Run(PlanOf(Operator(task) with { CommandFaults = [fault] }));
            Assert.Equal(1, marks["command-failed"]);
            Assert.Contains("procedure-backup", marks.Keys);
        }
    }

    [Fact]
    public void Two_restarts_at_once_take_turns()
    {
        var first = Operator(new(MaintenanceKind.Restart, [1, 4]));
        var second = Operator(new(MaintenanceKind.Restart, [2, 5])) with { Id = first.Id + 1 };

        Assert.Equal(2, Run(PlanOf(first, second))["procedure-restart"]);
    }

    private static MaintainerPlan Operator(MaintenanceTask task) =>
        new() { Id = 620, Topic = SmallPlan.With().Topics[0].Name, AtMs = 3_000, Tasks = [task] };

    private static Plan PlanOf(params MaintainerPlan[] operators)
    {
        var plan = SmallPlan.With();
        return plan with
        {
            DurationMs = 4_000,
            Format = new FormatPlan { Voters = [1, 2, 3] },
            Nodes =
            [
                .. Enumerable.Range(1, 6).Select(static id =>
                    new NodePlan { Id = id, Roles = [id < Broker ? "controller" : "broker"] }),
            ],
            Topics = [plan.Topics[0] with { Partitions = 3, Replicas = 2 }],
            Clients = [.. plan.Clients, .. operators],
        };
    }

    private static IReadOnlyDictionary<string, long> Run(Plan plan)
    {
        var run = new PlanRun(plan);
        Assert.Null(run.Run().Violation);
        return run.World.Trace.Marks;
    }
}
