using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Mono.Cecil;
using Module = System.Reflection.Module;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Tells how a rewritten module differs from the compiled one. The facts are constants of one added type,
/// because a mark on each changed type would show in reflection.
/// </summary>
internal sealed class OriginalModule
{
    private const string Holder = "<Original>";
    private const int RowMask = 0xFFFFFF;

    private static readonly ConcurrentDictionary<Module, OriginalModule?> Known = new();

    private readonly int[] _rows;             // the compiled row of each type, in the new order
    private readonly HashSet<int> _moved;     // the compiled rows of the types whose static fields have moved

    private OriginalModule(Type holder)
    {
        (_rows, _moved) = (Read(nameof(_rows)), [.. Read(nameof(_moved))]);
        ReferenceCount = Read(nameof(ReferenceCount))[0];

        int[] Read(string name) => Array.ConvertAll(
            $"{holder.GetField(name)!.GetRawConstantValue()}"
                .Split(' ', StringSplitOptions.RemoveEmptyEntries),
            static number => int.Parse(number, CultureInfo.InvariantCulture));
    }

    /// <summary>The compiled references to assemblies. The added ones follow them.</summary>
    public int ReferenceCount { get; }

    /// <summary>Call just before writing. Cecil numbers the types anew, in the order of GetTypes.</summary>
    public static void Record(ModuleDefinition module, IEnumerable<TypeDefinition> moved)
    {
        var holder = new TypeDefinition(
            "", Holder, TypeAttributes.Abstract | TypeAttributes.Sealed, module.TypeSystem.Object);
        module.Types.Add(holder);
        Write(nameof(_rows), module.GetTypes().Select(Row));
        Write(nameof(_moved), moved.Select(Row));
        Write(nameof(ReferenceCount), [module.AssemblyReferences.Count(static one => Row(one) != 0)]);

        static int Row(IMetadataTokenProvider item) => (int)item.MetadataToken.RID;

        void Write(string name, IEnumerable<int> numbers) => holder.Fields.Add(
            new FieldDefinition(name, FieldAttributes.Public, module.TypeSystem.String)
            {
                IsStatic = true, IsLiteral = true, HasDefault = true, Constant = string.Join(' ', numbers),
            });
    }

    /// <summary>Returns null if the module was not rewritten.</summary>
    public static OriginalModule? Of(Module module) =>
        module.GetType() != typeof(object).Module.GetType() || module.Assembly.IsDynamic
            ? null
            : Known.GetOrAdd(module, static one => one.GetType(Holder) is { } holder ? new(holder) : null);

    /// <summary>Returns the type's compiled row; 0 for an added type, and null without a rewrite.</summary>
    public static int? RowOf(Type type) =>
        type.HasElementType || type.IsGenericParameter
            ? null
            : Of(type.Module)?._rows[(type.MetadataToken & RowMask) - 1];

    public static bool HasMovedStatics(Type type) =>
        RowOf(type) is { } row && Of(type.Module)!._moved.Contains(row);
}
