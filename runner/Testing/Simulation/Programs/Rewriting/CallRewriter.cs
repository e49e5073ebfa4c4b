using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Testbed.Testing.Simulation.Matching;
using static Mono.Cecil.Cil.Instruction;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Applies the shims to one call.</summary>
internal sealed class CallRewriter(MethodEditor editor, Instruction call)
{
    private readonly MethodReference _called = (MethodReference)call.Operand;
    private readonly List<(ShimAttribute Mark, MethodDefinition Method)> _hooks =
        ShimTable.HooksOf((MethodReference)call.Operand);

    private List<VariableDefinition>? _locals;    // null while the arguments can stay on the stack

    private bool IsNew => call.OpCode == OpCodes.Newobj;

    private bool IsBaseConstructor => _called.Name == ".ctor" && !IsNew;

    private bool HasSelf => _called.HasThis && _called.Name != ".ctor";

    private bool IsBaseCall => HasSelf && call.OpCode == OpCodes.Call && !_called.DeclaringType.IsValueType
        && _called.Resolve() is { IsVirtual: true, IsFinal: false };

    private TypeReference Result => _called.Name == ".ctor"
        ? _called.DeclaringType
        : Signatures.Close(_called.ReturnType, _called);

    private List<VariableDefinition> Locals => _locals ??=
        [.. _called.Parameters.Select(one => editor.AddLocal(Signatures.Close(one.ParameterType, _called)))];

    public static void RewriteAll(MethodEditor editor)
    {
        foreach (var one in editor.Method.Body.Instructions.ToList())
        {
            if (one.Previous?.OpCode == OpCodes.Constrained)
            {
                RewriteConstrained(editor, one);
            }
            else if (one.OpCode.Code is Code.Call or Code.Callvirt or Code.Newobj)
            {
                new CallRewriter(editor, one).Rewrite();
            }
        }
    }

    /// <summary>Such a call has the address of its instance, which suits only these shims.</summary>
    private static void RewriteConstrained(MethodEditor editor, Instruction call)
    {
        if (call is { Previous.Operand: GenericParameter key, Operand: MethodReference called }
            && called is { Name: nameof(GetHashCode), DeclaringType.Name: nameof(Object) }
            && ShimTable.Method(typeof(HashCodeShims), nameof(HashCodeShims.OfKey)) is var shim
            && RewriteScope.Applies(shim, editor.Method))
        {
            editor.Replace(call, editor.Call(shim, key));
        }
        else if (call is { Previous.Operand: TypeReference { Name: nameof(CancellationTokenRegistration) } }
            && call.Operand is MethodReference { Name: "Dispose" or "DisposeAsync" } disposal)
        {
            editor.Replace(call, editor.Call(typeof(RegistrationShims), disposal.Name));
        }
    }

    private void Rewrite()
    {
        var replacement = Replacement();
        if (replacement is null && _hooks.Count == 0)
        {
            return;
        }
        List<Instruction> before = [.. Announcements(), .. ArgumentFilters()];
        List<Instruction> after = [.. ResultFilters()];
        var interception = replacement is null ? Interception() : null;
        if (replacement is null && interception is null && before.Count + after.Count == 0)
        {
            return;
        }
        var locals = _locals ?? [];
        var stores = locals.Select(static local => Create(OpCodes.Stloc, local)).Reverse();
        var loads = locals.Select(static local => Create(OpCodes.Ldloc, local));
        var invocation = interception ?? loads.Concat(replacement ?? [MethodEditor.Copy(call)]);
        editor.Replace(call, [.. stores, .. before, .. invocation, .. after]);
    }

    private List<Instruction>? Replacement()
    {
        var shim = ShimTable.Replacement(_called, IsNew ? "New" : IsBaseConstructor ? "Init" : _called.Name);
        if (shim is null ? call.OpCode == OpCodes.Call : IsBaseCall)
        {
            shim = ShimTable.Replacement(_called, $"Base{_called.Name}");
        }
        return shim is null || !RewriteScope.Applies(shim, editor.Method)
            ? null
            : editor.Call(shim, Signatures.TypeArguments(_called));
    }

    private IEnumerable<(T Mark, MethodDefinition Method)> Hooks<T>()
        where T : ShimAttribute =>
        _hooks.Where(static one => one.Mark is T).Select(static one => ((T)one.Mark, one.Method));

    private IEnumerable<Instruction> Announcements() => Hooks<PrecedesAttribute>().SelectMany(hook =>
        editor.Call(hook.Method).Prepend(Create(
            OpCodes.Ldstr,
            _called.Name == ".ctor"
                ? $"new {_called.DeclaringType.GetElementType()}"
                : $"{_called.DeclaringType.GetElementType()}.{_called.Name}")));

    private List<Instruction> ArgumentFilters()
    {
        List<Instruction> code = [];
        foreach (var (mark, filter) in Hooks<FiltersArgumentAttribute>())
        {
            if (HasSelf && Wildcards.Match(mark.Parameters, "self") && !_called.DeclaringType.IsValueType)
            {
                _ = Locals;    // the instance is then on top of the stack
                code.AddRange(Filter(filter, _called.DeclaringType));
            }
            foreach (var parameter in _called.Resolve()?.Parameters ?? [])
            {
                var type = Signatures.Close(_called.Parameters[parameter.Index].ParameterType, _called);
                if (Wildcards.Match(mark.Parameters, parameter.Name)
                    && ShimTable.Takes(filter.Parameters[0], type))
                {
                    var local = Locals[parameter.Index];
                    code.Add(Create(OpCodes.Ldloc, local));
                    code.AddRange(Filter(filter, type));
                    code.Add(Create(OpCodes.Stloc, local));
                }
            }
        }
        return code;
    }

    private IEnumerable<Instruction> ResultFilters() => Hooks<FiltersResultAttribute>()
        .Where(hook => ShimTable.Takes(hook.Method.Parameters[0], Result))
        .SelectMany(hook => IsBaseConstructor
            ? [Create(OpCodes.Ldarg_0), .. editor.Call(hook.Method), Create(OpCodes.Pop)]
            : Filter(hook.Method, Result));

    private List<Instruction> Filter(MethodDefinition filter, TypeReference type) =>
        filter.ReturnType.Name == type.Name
            ? editor.Call(filter)
            : [.. editor.Call(filter), Create(OpCodes.Castclass, type)];

    private List<Instruction>? Interception()
    {
        if (Hooks<InterceptsAttribute>().FirstOrDefault().Method is not { } shim || IsBaseConstructor
            || IsBaseCall
            || !_called.Parameters.All(static one => CanBox(one.ParameterType)))
        {
            return null;
        }
        var any = editor.Method.Module.TypeSystem.Object;
        var self = editor.AddLocal(any);
        return
        [
            Create(HasSelf ? OpCodes.Nop : OpCodes.Ldnull), Create(OpCodes.Stloc, self),
            Create(OpCodes.Ldtoken, _called), Create(OpCodes.Ldtoken, _called.DeclaringType),
            editor.Call(typeof(Probes), nameof(Probes.MethodOf)),
            Create(OpCodes.Ldloc, self), Create(OpCodes.Ldc_I4, Locals.Count), Create(OpCodes.Newarr, any),
            .. Locals.SelectMany(static (local, index) => new[]
            {
                Create(OpCodes.Dup), Create(OpCodes.Ldc_I4, index), Create(OpCodes.Ldloc, local),
                Create(OpCodes.Box, local.VariableType), Create(OpCodes.Stelem_Ref),
            }),
            .. editor.Call(shim),
            Result.MetadataType == MetadataType.Void
                ? Create(OpCodes.Pop)
                : Create(OpCodes.Unbox_Any, Result),
        ];
    }

    private static bool CanBox(TypeReference type) => !type.IsByReference && !type.IsPointer
        && !(type.IsValueType && type.Resolve() is { } known
            && Signatures.Has(known, "IsByRefLikeAttribute"));
}
