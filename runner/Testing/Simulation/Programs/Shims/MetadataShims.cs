using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Reflection;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Shows an assembly as it was compiled: without the rewriter's additions, in its order.</summary>
internal static class MetadataShims
{
    private const string OfAssembly = "System.Reflection.Assembly::";

    /// <summary>The exception has null for each type that could not be loaded.</summary>
    [FiltersResult(
        $"{OfAssembly}GetTypes|GetExportedTypes",
        "System.Reflection.Module::GetTypes|FindTypes",
        "System.Reflection.ReflectionTypeLoadException::get_Types")]
    public static Type?[] Types(Type?[] types) =>
    [
        .. from type in types
           let row = type is null ? null : OriginalModule.RowOf(type)
           where row != 0
           orderby row
           select type,
    ];

    [FiltersResult($"{OfAssembly}get_ExportedTypes")]
    public static IEnumerable<Type?> ExportedTypes(IEnumerable<Type> types) => Types([.. types]);

    [FiltersResult($"{OfAssembly}get_DefinedTypes")]
    public static IEnumerable<TypeInfo> DefinedTypes(IEnumerable<TypeInfo> types) =>
        Array.ConvertAll(Types([.. types]), static type => (TypeInfo)type!);

    [Replaces(typeof(Assembly))]
    public static AssemblyName[] GetReferencedAssemblies(Assembly self) =>
        self.GetReferencedAssemblies()[..(OriginalModule.Of(self.ManifestModule)?.ReferenceCount ?? ^0)];

    /// <summary>Callers cast the array to that of the attribute for which they have asked.</summary>
    [FiltersResult($"{OfAssembly}GetCustomAttributes")]
    public static object[] Attributes(object[] all) =>
        Array.Exists(all, IsAdded) ? all.OfType<Attribute>().Where(one => !IsAdded(one)).ToArray() : all;

    [Replaces(typeof(Attribute))]
    [Replaces(typeof(CustomAttributeExtensions))]
    public static Attribute[] GetCustomAttributes(Assembly element) =>
        Array.FindAll(Attribute.GetCustomAttributes(element), static one => !IsAdded(one));

    [Replaces(typeof(Assembly))]
    public static IList<CustomAttributeData> GetCustomAttributesData(Assembly self) =>
        [.. self.GetCustomAttributesData().Where(static one => OriginalModule.RowOf(one.AttributeType) != 0)];

    [Replaces(typeof(Assembly))]
    public static IEnumerable<CustomAttributeData> get_CustomAttributes(Assembly self) =>
        GetCustomAttributesData(self);

    [Replaces(typeof(Assembly))]
    public static string? get_CodeBase(Assembly self) =>
        AssemblyShims.get_Location(self) is [_, ..] path ? new Uri(path).ToString() : null;

    [Replaces(typeof(Module))]
    public static string get_FullyQualifiedName(Module self) =>
        OriginalModule.Of(self) is null ? self.FullyQualifiedName : ProgramContext.PathOf(self.Assembly);

    [Replaces(typeof(Module))]
    public static string get_Name(Module self) =>
        OriginalModule.Of(self) is null ? self.Name : Path.GetFileName(get_FullyQualifiedName(self));

    private static bool IsAdded(object attribute) => OriginalModule.RowOf(attribute.GetType()) == 0;
}
