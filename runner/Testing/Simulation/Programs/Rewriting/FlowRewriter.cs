using System;
using System.IO.Hashing;
using System.Linq;
using System.Text;
using Mono.Cecil;
using Mono.Cecil.Cil;
using static Mono.Cecil.Cil.Instruction;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Adds the <see cref="Probes"/> to a method's control flow.</summary>
internal static class FlowRewriter
{
    /// <summary>Lets the search see which branches the method takes.</summary>
    public static void WatchBranches(MethodEditor editor)
    {
        var body = editor.Method.Body;
        var id = unchecked((int)XxHash32.HashToUInt32(Encoding.UTF8.GetBytes(editor.Method.FullName)));
        var entries = body.Instructions.SelectMany(static one => one.Operand as Instruction[] ?? [])
            .Concat(body.ExceptionHandlers.Select(static handler => handler.HandlerStart))
            .Append(body.Instructions[0])
            .Distinct()
            .ToList();
        foreach (var branch in body.Instructions.Where(IsDecision).ToList())
        {
            var (stays, taken) = (Probe(), Probe());
            editor.InsertAfter(branch, stays);
            if (branch.Operand is Instruction target)
            {
                // Other paths lead to the target too, so the jump gets a detour.
                branch.Operand = taken[0];
                editor.InsertAfter(
                    branch, [Create(OpCodes.Br, stays[0]), .. taken, Create(OpCodes.Br, target)]);
            }
        }
        entries.ForEach(entry => editor.InsertBefore(entry, Probe()));

        Instruction[] Probe() =>
            [Create(OpCodes.Ldc_I4, unchecked(id++)), editor.Call(typeof(Probes), nameof(Probes.OnBranch))];
    }

    /// <summary>Lets a pass name the catch blocks that no run has entered.</summary>
    public static void ReportCatches(MethodEditor editor)
    {
        foreach (var (handler, place) in CatchBlocks.In(editor.Method))
        {
            editor.InsertBefore(
                handler.HandlerStart,
                Create(OpCodes.Ldstr, place),
                editor.Call(typeof(Probes), nameof(Probes.OnOwnCatch)));
        }
    }

    /// <summary>Ends loops that catch everything, so that no thread outlives its run.</summary>
    public static void WatchCatches(MethodEditor editor)
    {
        var method = editor.Method;
        var isAsync = method.Name == "MoveNext"
            && method.DeclaringType.Interfaces.Any(
                static one => one.InterfaceType.Name == "IAsyncStateMachine");

        // The last handler of an async method gives the exception to its task.
        foreach (var handler in method.Body.ExceptionHandlers.SkipLast(isAsync ? 1 : 0))
        {
            if (handler.HandlerType == ExceptionHandlerType.Filter || handler.CatchType?.Name
                is nameof(Object) or nameof(Exception) or nameof(OperationCanceledException))
            {
                editor.InsertBefore(
                    handler.HandlerStart, editor.Call(typeof(Probes), nameof(Probes.OnCatch)));
            }
        }
    }

    /// <summary>
    /// A finalizer runs at a moment that no seed decides. One that frees native memory stays.
    /// </summary>
    public static void SkipFinalizer(MethodEditor editor)
    {
        if (editor.Method is { Name: "Finalize", IsVirtual: true, HasParameters: false } method
            && !method.DeclaringType.Fields.Any(
                static one => one.FieldType.MetadataType is MetadataType.IntPtr or MetadataType.Pointer))
        {
            editor.BeginChange();
            method.Body.Instructions.Insert(0, Create(OpCodes.Ret));
        }
    }

    /// <summary>
    /// The compiler's test of a cached lambda is none: only a process's first run passes it.
    /// </summary>
    private static bool IsDecision(Instruction branch) => branch.OpCode.FlowControl == FlowControl.Cond_Branch
        && (branch.Previous?.OpCode == OpCodes.Dup ? branch.Previous.Previous : branch.Previous) is var tested
        && !(tested?.OpCode == OpCodes.Ldsfld
            && ((FieldReference)tested.Operand).DeclaringType.Name[0] == '<');
}
