using System;
using System.Collections.Generic;
using System.Linq;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Testbed.Testing.Simulation.Accesses;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Finds the instructions of a method that use memory which threads may share: mutable fields and
/// properties, the elements of arrays in fields, and the calls on objects whose code has no probes.
/// </summary>
internal sealed class AccessFinder
{
    private readonly HashSet<Instruction> _initializers = [];    // their object is not shared yet
    private readonly Dictionary<Instruction, string> _receivers = [];    // the fields that calls are made on
    private readonly MethodDefinition _method;
    private readonly bool _isOwn;
    private bool _mayBeShared;    // false in a constructor, until it may have started a thread or a timer

    private AccessFinder(MethodDefinition method, bool isOwn) =>
        (_method, _isOwn, _mayBeShared) = (method, isOwn, !method.IsConstructor);

    /// <summary>Call before the method is changed.</summary>
    /// <param name="method">The method.</param>
    /// <param name="isOwn">True in a project of the user, and false in a package.</param>
    public static List<FoundAccess> In(MethodDefinition method, bool isOwn) =>
        method is { IsConstructor: true, IsStatic: true } || FieldBehind(method) is not null
            ? []
            : [.. method.Body.Instructions.SelectMany(new AccessFinder(method, isOwn).At)];

    /// <summary>Returns the name in the source for one such as "&lt;Count&gt;k__BackingField".</summary>
    public static string SourceName(string name) =>
        name.StartsWith('<') && name.IndexOf('>') is > 1 and var end
            ? name[1..end].Trim('<')
            : name.Split('`')[0];

    /// <summary>
    /// Returns the field of an automatic property, unless the property is virtual. Callers get the probe, so
    /// that the story names their lines.
    /// </summary>
    private static FieldDefinition? FieldBehind(MethodDefinition? accessor) =>
        accessor is { IsSpecialName: true, IsVirtual: false, Name: ['g' or 's', 'e', 't', '_', .. var name] }
        && Signatures.Has(accessor, "CompilerGeneratedAttribute")
        && $"<{name}>k__BackingField" is var field
            ? accessor.DeclaringType.Fields.FirstOrDefault(one => one.Name == field)
            : null;

    private static FieldDefinition? FieldOf(Instruction one) => (one.OpCode.Code, one.Operand) switch
    {
        (not Code.Ldtoken, FieldReference field) => field.Resolve(),
        (Code.Call or Code.Callvirt, MethodReference { Name: ['g' or 's', 'e', 't', '_', ..] } called)
            when !HasPrefix(one) && !RewriteScope.IsTrusted(called.DeclaringType.Scope.Name) =>
            FieldBehind(called.Resolve()),
        _ => null,
    };

    private static bool HasPrefix(Instruction one) => one.Previous?.OpCode.OpCodeType == OpCodeType.Prefix;

    /// <summary>Of the compiler's own types, threads share only the classes of captured variables.</summary>
    private static bool MayBeShared(FieldDefinition field) =>
        (field.IsStatic || !field.DeclaringType.IsValueType)
        && (field.DeclaringType.Name is not ['<', ..]
            || Wildcards.Match("*c__Display*", field.DeclaringType.Name))
        && field.Name is not (['<', '>', ..] or ['C', 'S', '$', ..])
        && field.FieldType is { IsPointer: false, IsFunctionPointer: false }
        && !RewriteScope.IsLeftAlone(field.DeclaringType)
        && !Signatures.Has(field, nameof(ThreadStaticAttribute));

    private static bool IsStore(Instruction one) => one.OpCode.Name is ['s', 't', not ('l' or 'a'), ..]
        || one.OpCode == OpCodes.Initobj
        || one.Operand is MethodReference { Name: ['s', 'e', 't', '_', ..] } or MethodReference
        {
            DeclaringType.Name: "Interlocked" or "Volatile" or "LazyInitializer" or "ImmutableInterlocked",
            Name: not "Read",
        };

    /// <summary>An address is used later, after other operands that may read the same memory.</summary>
    private static Instruction FinalUse(Instruction one) =>
        one.OpCode.Code is Code.Ldflda or Code.Ldsflda or Code.Ldelema && StackFlow.UserOf(one) is { } user
            ? FinalUse(user)
            : one;

    private static FoundAccess OfMemory(Instruction source, Instruction use, string name) => IsStore(use)
        ? new(source, use, AccessKind.Set, $"wrote {name}")
        : new(source, use, AccessKind.Peek, $"read {name}");

    private IEnumerable<FoundAccess> At(Instruction one)
    {
        _mayBeShared = _mayBeShared || MayPublish(one);
        if (one.OpCode == OpCodes.Newobj)
        {
            _initializers.UnionWith(StackFlow.InitializersOf(one));
        }
        if (_initializers.Contains(one))
        {
            return [];
        }
        if (FieldOf(one) is { } field)
        {
            return MayBeShared(field) ? AtField(one, field) : [];
        }
        return one.OpCode.Code is Code.Call or Code.Callvirt or Code.Newobj && !HasPrefix(one)
            ? AtInvocation(one, (MethodReference)one.Operand)
            : [];
    }

    private bool MayPublish(Instruction one) => one.OpCode == OpCodes.Ldftn
        || (one.Operand is MethodReference { HasThis: true } called
            && called.DeclaringType.GetElementType() == _method.DeclaringType
            && !Wildcards.Match(".ctor|get_*|set_*", called.Name));

    private IEnumerable<FoundAccess> AtField(Instruction one, FieldDefinition field)
    {
        var name = SourceName(field.Name);
        if (!field.IsInitOnly && (_mayBeShared || field.IsStatic))
        {
            yield return OfMemory(one, FinalUse(one), name) with { Field = field };
        }
        if (IsStore(one) || StackFlow.UserOf(one) is not { } user)
        {
            yield break;
        }
        _receivers[user] = name;

        // Probes in the loops over a buffer would cost too much.
        if (field.FieldType is ArrayType { ElementType.Name: not (nameof(Byte) or nameof(Char)) }
            && user.OpCode.Name.Contains("elem", StringComparison.Ordinal))
        {
            yield return OfMemory(one.Next, FinalUse(user), $"an element of {name}");
        }
    }

    private IEnumerable<FoundAccess> AtInvocation(Instruction call, MethodReference called)
    {
        var field = _receivers.GetValueOrDefault(call);
        if (KindOf(call, called, isOnField: field is not null) is { } kind)
        {
            var reads = kind == AccessKind.Peek && IsReadAtOnce(call);
            yield return new(call, call, reads ? AccessKind.Read : kind, SharedCalls.DeedOf(called, field));
            if (SharedCalls.FactoryOf(called) is not null)
            {
                var deed = $"ran the factory of {called.Name} on {field ?? "a cache"}";
                yield return new(call, call, AccessKind.Set, deed) { IsInFactory = true };
            }
        }
    }

    /// <summary>Packages are large, and most of their objects outside fields are local.</summary>
    private AccessKind? KindOf(Instruction call, MethodReference called, bool isOnField)
    {
        if (_isOwn || isOnField)
        {
            return SharedCalls.KindOf(called) ?? UnlistedCalls.KindOf(call);
        }
        var isBuffer = Wildcards.Match(SharedCalls.Buffers, called.DeclaringType.FullName);
        return isBuffer ? null : SharedCalls.KindOf(called);
    }

    /// <summary>Whether the call returns a view, such as Values, which the next call enumerates.</summary>
    private static bool IsReadAtOnce(Instruction call) =>
        call.Operand is MethodReference view
        && Wildcards.Match("get_Keys|get_Values|Where|Select|OrderBy*", view.Name)
        && StackFlow.UserOf(call) is { Operand: MethodReference next } user
        && (Wildcards.Match("GetEnumerator|To*|Sum|Min|Max", next.Name) || IsReadAtOnce(user));
}

/// <summary>An access that needs a probe.</summary>
/// <param name="Source">The instruction before which the accessed object is on the stack.</param>
/// <param name="Use">The instruction that accesses the memory. It may come later.</param>
/// <param name="Kind">The effect.</param>
/// <param name="Deed">The words for the story.</param>
internal sealed record FoundAccess(Instruction Source, Instruction Use, AccessKind Kind, string Deed)
{
    /// <summary>Null for a call and for an element.</summary>
    public FieldDefinition? Field { get; init; }

    /// <summary>True if the probe belongs into the delegate that the call takes.</summary>
    public bool IsInFactory { get; init; }
}
