using System;
using System.Collections.Generic;
using System.Linq;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;
using Testbed.Testing.Simulation.Matching;
using static Mono.Cecil.Cil.Instruction;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Moves static fields into <see cref="StaticFields"/>, so that a crash loses them.</summary>
internal sealed class StaticsRewriter
{
    private readonly Dictionary<TypeDefinition, bool> _isMoved = [];

    /// <summary>The types of the module that have moved fields or a static constructor.</summary>
    public List<TypeDefinition> Moved { get; } = [];

    public void Rewrite(MethodEditor editor)
    {
        var (method, type) = (editor.Method, editor.Method.DeclaringType);
        foreach (var use in method.Body.Instructions.ToList())
        {
            if (use.OpCode.Code is not (Code.Ldsfld or Code.Ldsflda or Code.Stsfld)
                || ((FieldReference)use.Operand).Resolve() is not { } field)
            {
                continue;
            }
            if (IsMoved(field.DeclaringType))
            {
                Move(editor, use, field);
            }
            else if (method != field.DeclaringType.GetStaticConstructor() && HookOf(use, field) is { } hook)
            {
                editor.InsertBefore(
                    use,
                    Create(OpCodes.Ldtoken, (FieldReference)use.Operand),
                    editor.Call(typeof(SetUpFields), hook));
            }
        }

        // An explicit static constructor runs before the first instance or static call.
        if (!type.IsBeforeFieldInit && method.IsStatic != method.IsConstructor && type.Name != "<Module>"
            && IsMoved(type) && type.GetStaticConstructor() is not null)
        {
            editor.InsertBefore(
                method.Body.Instructions[0],
                Create(OpCodes.Ldtoken, SelfOf(type)),
                editor.Call(typeof(StaticFields), nameof(StaticFields.Initialize)));
        }
    }

    /// <summary>
    /// Makes the static constructor run only for <see cref="StaticFields"/>, which calls it in each start.
    /// Call after all other changes of the type.
    /// </summary>
    public void DetachConstructor(TypeDefinition type)
    {
        var method = type.GetStaticConstructor();
        if ((method is null && !type.Fields.Any(static one => one.IsStatic && !one.IsLiteral))
            || !IsMoved(type))
        {
            return;
        }
        Moved.Add(type);
        if (method is not null && type.Name == "<Module>")
        {
            (method.Name, method.IsRuntimeSpecialName) = (StaticFields.ModuleInitializer, false);
        }
        else if (method?.Body.Instructions is { } code)
        {
            Instruction[] guard =
            [
                Create(OpCodes.Ldtoken, SelfOf(type)),
                new MethodEditor(method).Call(typeof(StaticFields), nameof(StaticFields.IsDue)),
                Create(OpCodes.Brtrue, code[0]),
                Create(OpCodes.Ret),
            ];
            foreach (var (index, instruction) in guard.Index())
            {
                code.Insert(index, instruction);
            }
        }
    }

    private static TypeReference SelfOf(TypeDefinition type) => type.HasGenericParameters
        ? Signatures.With(new GenericInstanceType(type), type.GenericParameters)
        : type;

    /// <summary>Returns the method of <see cref="SetUpFields"/> that precedes this use, or null.</summary>
    private static string? HookOf(Instruction use, FieldDefinition field) =>
        !IsOfTest(field) ? null
        : !HasOwnValue(field) && use.OpCode == OpCodes.Stsfld ? nameof(SetUpFields.BeforeWrite)
        : !HasOwnValue(field) ? nameof(SetUpFields.BeforeRead)
        : field.FieldType.Namespace == "System.Collections.Generic" ? nameof(SetUpFields.BeforeOwnCollection)
        : null;

    private static bool IsOfTest(FieldDefinition field) =>
        field.DeclaringType is { HasGenericParameters: false } type
        && RewriteScope.IsTestCode(field.Module)
        && !RewriteScope.SharesStatics(field.Module.Assembly.Name.Name)
        && !RewriteScope.IsGenerated(type) && !RewriteScope.IsLeftAlone(type)
        && !Signatures.Has(field, nameof(ThreadStaticAttribute));

    /// <summary>The copy keeps what its own initializer computes, such as a simulated time or id.</summary>
    private static bool HasOwnValue(FieldDefinition field) => field.IsInitOnly
        || !(field.DeclaringType.GetStaticConstructor()?.Body.Instructions ?? [])
            .Where(one => one.OpCode == OpCodes.Stsfld && one.Operand == field)
            .All(static store => Wildcards.Match("ldc.*|ldstr|ldnull", store.Previous.OpCode.Name));

    private static void Move(MethodEditor editor, Instruction use, FieldDefinition field)
    {
        var reference = (FieldReference)use.Operand;
        var index = field.DeclaringType.Fields.Where(static one => one.IsStatic).ToList().IndexOf(field);
        var access = use.OpCode.Code switch
        {
            Code.Ldsfld => nameof(StaticFields.Get),
            Code.Stsfld => nameof(StaticFields.Set),
            _ => nameof(StaticFields.Address),
        };
        editor.Replace(
            use,
            Create(OpCodes.Ldtoken, reference.DeclaringType),
            Create(OpCodes.Ldc_I4, Signatures.Has(field, nameof(ThreadStaticAttribute)) ? ~index : index),
            editor.Call(typeof(StaticFields), access, Signatures.Close(reference.FieldType, reference)));
    }

    private bool IsMoved(TypeDefinition type) =>
        _isMoved.TryGetValue(type, out var isMoved)
            ? isMoved
            : _isMoved[type] = RewriteScope.HasOwnStatics(type);
}
