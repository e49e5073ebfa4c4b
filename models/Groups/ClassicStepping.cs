using Testbed.Models.Checking;
using Steps = System.Collections.Generic.List<Testbed.Models.Checking.Transition<
    Testbed.Models.Groups.ClassicModelState, Testbed.Models.Groups.ClassicStep>>;

namespace Testbed.Models.Groups;

/// <summary>Adds a step and its resulting state to the model checker's list of possible steps.</summary>
internal static class ClassicStepping
{
    public static void Add(
        this Steps steps,
        ClassicStepKind kind,
        ClassicModelState after,
        int member = BalancedAssignments.NoMember,
        int partition = BalancedAssignments.NoMember,
        int? number = null) => steps.Add(new Transition<ClassicModelState, ClassicStep>(
            new ClassicStep(kind, member, partition, number ?? after.Generation), after));
}
