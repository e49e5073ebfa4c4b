using System;
using System.Collections.Generic;
using System.Linq;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Changes a method's instructions, and keeps its branches, handlers and line numbers.</summary>
internal sealed class MethodEditor(MethodDefinition method)
{
    public MethodDefinition Method => method;

    public bool HasChanged { get; private set; }

    /// <summary>Names the method for messages and for its sequence of random numbers.</summary>
    public string Site
    {
        get => field ??= $"{SourceName} in {method.Module.Assembly.Name.Name}";
        init;
    }

    /// <summary>The compiler moves an async method into a type such as "&lt;Run&gt;d__3".</summary>
    private string SourceName =>
        method is { Name: "MoveNext", DeclaringType: { Name: ['<', ..] name, DeclaringType: { } owner } }
            ? $"{owner.FullName}.{name[1..name.LastIndexOf('>')]}"
            : $"{method.DeclaringType.FullName}.{method.Name}";

    public Instruction Call(Type type, string name, params IEnumerable<TypeReference> typeArguments) =>
        Call(ShimTable.Method(type, name), typeArguments)[^1];

    /// <summary>Returns the instructions that call a shim whose arguments are on the stack.</summary>
    public List<Instruction> Call(MethodDefinition shim, params IEnumerable<TypeReference> typeArguments)
    {
        var target = method.Module.ImportReference(shim);
        var call = Instruction.Create(
            OpCodes.Call,
            shim.HasGenericParameters
                ? Signatures.With(new GenericInstanceMethod(target), typeArguments)
                : target);
        return ShimTable.WantsSite(shim) ? [Instruction.Create(OpCodes.Ldstr, Site), call] : [call];
    }

    public VariableDefinition AddLocal(TypeReference type)
    {
        method.Body.Variables.Add(new VariableDefinition(type));
        return method.Body.Variables[^1];
    }

    /// <summary>The old instruction stays as an empty one, because branches point to it.</summary>
    public void Replace(Instruction old, params IEnumerable<Instruction> instructions)
    {
        InsertAfter(old, instructions);
        (old.OpCode, old.Operand) = (OpCodes.Nop, null);
        if (old.Previous?.OpCode.OpCodeType == OpCodeType.Prefix)
        {
            (old.Previous.OpCode, old.Previous.Operand) = (OpCodes.Nop, null);
        }
    }

    /// <summary>Branches to the old instruction then lead to the new ones.</summary>
    public void InsertBefore(Instruction old, params IEnumerable<Instruction> instructions)
    {
        BeginChange();
        Replace(old, instructions.Append(Copy(old)));
    }

    public void InsertAfter(Instruction old, params IEnumerable<Instruction> instructions)
    {
        BeginChange();
        var index = method.Body.Instructions.IndexOf(old);
        foreach (var instruction in instructions)
        {
            method.Body.Instructions.Insert(++index, instruction);
        }
    }

    public static Instruction Copy(Instruction old)
    {
        var copy = Instruction.Create(OpCodes.Nop);
        (copy.OpCode, copy.Operand) = (old.OpCode, old.Operand);
        return copy;
    }

    /// <summary>A short branch may no longer reach its target.</summary>
    public void BeginChange()
    {
        if (!HasChanged)
        {
            method.Body.SimplifyMacros();
            HasChanged = true;
        }
    }
}
