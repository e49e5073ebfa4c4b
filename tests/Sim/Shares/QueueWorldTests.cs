using System;
using System.Collections.Generic;
using Testbed.Models.Checking;
using Testbed.Models.Shares;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Sim;

/// <summary>
/// Explores the specification of a share partition, and compares the broker's cores with it.
/// </summary>
public sealed class QueueWorldTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(1, 2, 3)]
    [InlineData(2, 1, 3)]
    [InlineData(2, 2, 1)]
    public void The_promises_hold_and_the_cores_agree_after_every_step(int records, int leaders, int limit)
    {
        var world = new Compared(new(records, leaders, limit), () => new DrivenQueue(records, limit));

        var report = new StateChecker<Reached, QueueStep>(world).Run();

        output.WriteLine($"{report}");
        Assert.True(report is { IsComplete: true, Violation: null }, $"{report}");
    }

    [LongTheory]
    [InlineData(2, 2, 2)]
    [InlineData(1, 3, 2)]
    public void The_same_holds_in_larger_worlds(int records, int leaders, int limit) =>
        The_promises_hold_and_the_cores_agree_after_every_step(records, leaders, limit);

    [Theory]
    [InlineData(nameof(QueueMistake.DeliversLockedRecords), "locked twice")]
    [InlineData(nameof(QueueMistake.DeliversBeforeReleaseIsStored), "forget two deliveries")]
    [InlineData(nameof(QueueMistake.AcceptsFromAnyMember), "another's lock")]
    [InlineData(nameof(QueueMistake.ConfirmsBeforeWrite), "confirmed record")]
    [InlineData(nameof(QueueMistake.ForgetsFailedWrite), "stays outdated")]
    [InlineData(nameof(QueueMistake.LoadDoesNotFence), "confirmed record")]
    [InlineData(nameof(QueueMistake.LastWriteWins), "stays outdated")]
    [InlineData(nameof(QueueMistake.IgnoresLimit), "limit is exceeded")]
    [InlineData(nameof(QueueMistake.ArchivesEarly), "is lost")]
    public void Each_rule_is_needed(string mistake, string violation)
    {
        var world =
            new QueueSpecification(records: 1, leaders: 2, limit: 2, Enum.Parse<QueueMistake>(mistake));

        Assert.Contains(violation, new StateChecker<QueueState, QueueStep>(world).Run().Violation);
    }

    private sealed record Reached(QueueState State, QueueStep[] Path);

    /// <summary>The cores cannot be copied, so each step replays the shortest path to its state.</summary>
    private sealed class Compared(QueueSpecification model, Func<DrivenQueue> newQueue)
        : ISpecification<Reached, QueueStep>
    {
        public Reached Start => new(model.Start, []);

        public void AddSteps(Reached from, List<Transition<Reached, QueueStep>> steps)
        {
            var own = new List<Transition<QueueState, QueueStep>>();
            model.AddSteps(from.State, own);
            own.ForEach(it => steps.Add(new(it.Step, new(it.After, [.. from.Path, it.Step]))));
        }

        public string? Judge(Reached reached) => model.Judge(reached.State);

        public string? Judge(Reached before, QueueStep step, Reached after)
        {
            var queue = newQueue();
            Array.ForEach(after.Path, queue.Take);
            return queue.Matches(after.State)
                ? model.Judge(before.State, step, after.State)
                : "the cores differ";
        }

        public int Encode(Reached reached, Span<byte> bytes) => model.Encode(reached.State, bytes);
    }
}
