using System.Collections.Generic;
using System.Linq;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Follows a value on the evaluation stack to the instruction that takes it.</summary>
internal static class StackFlow
{
    private const int StepsMax = 400;

    /// <summary>
    /// Returns the instruction that takes the producer's result as the given operand. Returns null if that
    /// result is another operand, or if its way is unclear. A copy made by dup is not followed.
    /// </summary>
    public static Instruction? UserOf(Instruction producer, int operandIndex = 0) =>
        Follow(producer).LastOrDefault() is ({ } last, var depth)
            && PopCount(last) == depth + 1 + operandIndex ? last : null;

    /// <summary>Returns the instructions of the initializer that follows a newobj.</summary>
    public static IEnumerable<Instruction> InitializersOf(Instruction creation) => Follow(creation)
        .Where(static step => step.Depth == 0 && step.Instruction.OpCode == OpCodes.Dup)
        .Select(static step => UserOf(step.Instruction))
        .OfType<Instruction>();

    /// <summary>Lists the instructions up to the value's user, with the number of values above it.</summary>
    private static IEnumerable<(Instruction Instruction, int Depth)> Follow(Instruction producer)
    {
        var (one, depth) = (producer.Next, 0);
        for (var count = 0; one is not null && count < StepsMax; count++)
        {
            yield return (one, depth);
            if (PopCount(one) > depth || one.OpCode.FlowControl == FlowControl.Throw)
            {
                yield break;
            }
            depth += PushCount(one) - PopCount(one);
            one = one.OpCode.FlowControl == FlowControl.Branch ? (Instruction)one.Operand : one.Next;
        }
    }

    private static int PopCount(Instruction one) => one.OpCode.StackBehaviourPop switch
    {
        _ when one.OpCode == OpCodes.Dup => 0,
        StackBehaviour.Pop0 => 0,
        StackBehaviour.Pop1 or StackBehaviour.Popi or StackBehaviour.Popref => 1,
        StackBehaviour.Popi_popi_popi or StackBehaviour.Popref_popi_popi or StackBehaviour.Popref_popi_popi8
            or StackBehaviour.Popref_popi_popr4 or StackBehaviour.Popref_popi_popr8
            or StackBehaviour.Popref_popi_popref => 3,
        StackBehaviour.Varpop when one.Operand is MethodReference called =>
            called.Parameters.Count + (called.HasThis && one.OpCode != OpCodes.Newobj ? 1 : 0),
        StackBehaviour.Varpop or StackBehaviour.PopAll => int.MaxValue,
        _ => 2,
    };

    private static int PushCount(Instruction one) => one.OpCode.StackBehaviourPush switch
    {
        StackBehaviour.Push0 => 0,
        StackBehaviour.Varpush when ((IMethodSignature)one.Operand).ReturnType
            is { MetadataType: MetadataType.Void }
            or IModifierType { ElementType.MetadataType: MetadataType.Void } => 0,
        _ => 1,
    };
}
