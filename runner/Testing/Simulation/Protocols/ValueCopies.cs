using System;
using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Testbed.Testing.Simulation.Protocols;

/// <summary>
/// Copies messages and stored values, so that no node can change them afterwards. It copies fields, because
/// a serializer would silently drop the members that it does not know. Immutable objects are shared.
/// </summary>
internal static class ValueCopies
{
    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConcurrentDictionary<Type, Shape> Shapes = new();
    private static readonly ConcurrentDictionary<Type, FieldInfo[]> Fields = new();

    private static readonly Func<object, object> Clone = typeof(object)
        .GetMethod(nameof(MemberwiseClone), Declared)!.CreateDelegate<Func<object, object>>();

    public static object? Of(object? value)
    {
        Dictionary<object, object>? copies = null;
        return Copy(value, ref copies);
    }

    /// <summary>Returns the instance fields, with those of the base class first.</summary>
    public static FieldInfo[] FieldsOf(Type type) => Fields.GetOrAdd(
        type,
        static one => [.. one.BaseType is { } parent ? FieldsOf(parent) : [], .. one.GetFields(Declared)]);

    private static object? Copy(object? value, ref Dictionary<object, object>? copies)
    {
        if (value is null || Shapes.GetOrAdd(value.GetType(), ShapeOf) is not { IsShared: false } shape)
        {
            return value;
        }
        copies ??= new(ReferenceEqualityComparer.Instance);
        if (copies.TryGetValue(value, out var copy))
        {
            return copy;
        }
        RuntimeHelpers.EnsureSufficientExecutionStack();
        copies[value] = copy = Clone(value);
        foreach (var field in shape.Deep)
        {
            field.SetValue(copy, Copy(field.GetValue(value), ref copies));
        }
        if (shape.HasDeepItems && copy is Array items)
        {
            for (var index = 0; index < items.Length; index++)
            {
                items.SetValue(Copy(items.GetValue(index), ref copies), index);
            }
        }
        return copy;
    }

    private static Shape ShapeOf(Type type)
    {
        if (type == typeof(Sim.World))
        {
            throw new InvalidOperationException(
                "A message or a stored value refers to a node. Let it hold only data.");
        }
        var hasDeepItems = type.IsArray && !IsFixed(type.GetElementType()!, []);
        if (hasDeepItems && !type.IsSZArray)
        {
            throw new InvalidOperationException($"{type.Name} cannot be copied. Use an array of arrays.");
        }
        return new(
            IsImmutable(type, [type]), [.. FieldsOf(type).Where(one => !IsFixed(one.FieldType, []))],
            hasDeepItems);
    }

    /// <summary>Whether a copy of a field of this type shares nothing that can change.</summary>
    private static bool IsFixed(Type type, HashSet<Type> open) => type.IsPrimitive || type.IsPointer
        || (type.IsValueType
            ? IsImmutableCollection(type, open) || FieldsOf(type).All(one => IsFixed(one.FieldType, open))
            : type.IsSealed && (open.Contains(type) || IsImmutable(type, [.. open, type])));

    private static bool IsImmutable(Type type, HashSet<Type> open) =>
        type == typeof(string) || type.IsPrimitive || type.IsEnum || IsImmutableCollection(type, open)
        || type.IsAssignableTo(typeof(Delegate)) || type.IsAssignableTo(typeof(MemberInfo))
        || type.IsAssignableTo(typeof(IEqualityComparer)) || type.IsAssignableTo(typeof(IComparer))
        || (!type.IsArray && FieldsOf(type).All(one => one.IsInitOnly && IsFixed(one.FieldType, open)));

    private static bool IsImmutableCollection(Type type, HashSet<Type> open) =>
        type.Namespace == typeof(ImmutableList).Namespace && !type.IsNested
        && type.GenericTypeArguments.All(one => IsFixed(one, open));

    /// <param name="IsShared">True if an object needs no copy.</param>
    /// <param name="Deep">The fields whose values may need one.</param>
    /// <param name="HasDeepItems">True for an array whose items may need one.</param>
    private sealed record Shape(bool IsShared, FieldInfo[] Deep, bool HasDeepItems);
}
