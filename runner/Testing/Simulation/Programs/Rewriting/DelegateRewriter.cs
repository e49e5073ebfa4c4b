using System.Linq;
using Mono.Cecil;
using Mono.Cecil.Cil;
using static Mono.Cecil.Cil.Instruction;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Applies the shims to delegates such as <c>Guid.NewGuid</c> or <c>Console.WriteLine</c>. The delegate gets
/// a new method that makes the call, and that call is rewritten like any other.
/// </summary>
internal sealed class DelegateRewriter(ModuleDefinition module)
{
    private readonly TypeDefinition _holder = new(
        "", "<Delegates>", TypeAttributes.Abstract | TypeAttributes.Sealed, module.TypeSystem.Object);

    public void RewriteAll(MethodEditor editor)
    {
        foreach (var load in editor.Method.Body.Instructions.ToList())
        {
            if (load.OpCode.Code is Code.Ldftn or Code.Ldvirtftn
                && load.Operand is MethodReference target and not MethodDefinition
                && !(target.HasThis && target.DeclaringType.IsValueType)
                && Substitute(editor, target, load.OpCode == OpCodes.Ldvirtftn) is { } substitute)
            {
                var dropsInstance = Create(load.OpCode == OpCodes.Ldvirtftn ? OpCodes.Pop : OpCodes.Nop);
                editor.Replace(load, dropsInstance, Create(OpCodes.Ldftn, substitute));
            }
        }
    }

    private MethodReference? Substitute(MethodEditor editor, MethodReference target, bool isVirtual)
    {
        var shim = ShimTable.Replacement(target, target.Name);
        if (Signatures.TypeArguments(target).ToList() is [_, ..] arguments)
        {
            return shim is not null && editor.Call(shim, arguments) is [var call]
                ? (MethodReference)call.Operand
                : null;
        }
        return shim is null && ShimTable.HooksOf(target) is []
            ? null
            : AddCaller(target, isVirtual, editor.Site);
    }

    private MethodDefinition AddCaller(MethodReference target, bool isVirtual, string site)
    {
        var caller = new MethodDefinition(
            $"{target.Name}{_holder.Methods.Count}",
            MethodAttributes.Assembly | MethodAttributes.Static,
            target.ReturnType);
        if (!_holder.HasMethods)
        {
            module.Types.Add(_holder);
        }
        _holder.Methods.Add(caller);
        var types = target.Parameters.Select(static one => one.ParameterType);
        var code = caller.Body.GetILProcessor();
        foreach (var type in target.HasThis ? types.Prepend(target.DeclaringType) : types)
        {
            caller.Parameters.Add(new ParameterDefinition(type));
            code.Emit(OpCodes.Ldarg, caller.Parameters[^1]);
        }
        code.Emit(isVirtual ? OpCodes.Callvirt : OpCodes.Call, target);
        code.Emit(OpCodes.Ret);
        CallRewriter.RewriteAll(new MethodEditor(caller) { Site = site });
        return caller;
    }
}
