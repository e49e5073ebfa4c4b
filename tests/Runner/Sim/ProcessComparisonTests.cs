using Testbed.Runner.Commands.Sim;
using Testbed.Sim.Plans;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner.Sim;

/// <summary>Where two processes run one plan differently, the first event that differs is found.</summary>
public sealed class ProcessComparisonTests
{
    private static readonly EventRange Start = new(0, 4_096);

    [LongFact]
    public void What_depends_on_a_hash_code_is_located_to_its_event()
    {
        var program = StrangeWorker.With("hash-codes");
        var found = new ProcessComparison([program, program]).Find(LongerPlan(), Start);

        Assert.NotNull(found);
        Assert.NotEqual(Start, found.Range);    // it had to look for the stretch first
        Assert.NotNull(found.Event);
        Assert.True(found.Range.Contains(found.Event.Value));
        Assert.Matches(@"^0\.900000  world  \S+ +token=", found.One);
        Assert.Matches(@"^0\.900000  world  \S+ +token=", found.Other);
        Assert.NotEqual(found.One, found.Other);
    }

    [LongFact]
    public void Two_processes_of_the_program_itself_agree() =>
        Assert.Null(new ProcessComparison(WorkerProgram.Unlike()).Find(FailingPlan.Sound(1), Start));

    /// <summary>Has more events than one stretch before anything strange happens.</summary>
    private static Plan LongerPlan()
    {
        var plan = FailingPlan.Sound(1);
        var busy = new ProducerPlan { Id = 101, Topic = plan.Topics[0].Name, PauseMsMax = 2, LingerMs = 0 };
        return plan with { Clients = [busy, busy with { Id = 102 }], Faults = [] };
    }
}
