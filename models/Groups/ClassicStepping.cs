using Testbed.Models.Checking;
using Steps = System.Collections.Generic.List<Testbed.Models.Checking.Transition<
    Testbed.Models.Groups.ClassicState, Testbed.Models.Groups.ClassicStep>>;

namespace Testbed.Models.Groups;

/// <summary>Adds a step and its resulting state to the model checker's list of possible steps.</summary>
internal static class ClassicStepping
{
    public static void Add(
        this Steps steps,
        ClassicStepKind kind,
        ClassicState after,
        int member = Sharing.Nobody,
        int partition = Sharing.Nobody,
        int? number = null) => steps.Add(new Transition<ClassicState, ClassicStep>(
            new ClassicStep(kind, member, partition, number ?? after.Generation), after));
}
