using System;
using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using Mono.Cecil;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Finds the shims for a called member. Only one thread may use it at a time.</summary>
internal static class ShimTable
{
    private static readonly ModuleDefinition Own = ModuleDefinition.ReadModule(
        typeof(ShimTable).Assembly.Location, new ReaderParameters { InMemory = true });

    private static readonly List<(ShimAttribute Mark, MethodDefinition Method)> Hooks =
    [
        .. from method in Methods
           from mark in method.GetCustomAttributes<ShimAttribute>()
           select (mark, DefinitionOf(method)),
    ];

    private static readonly ILookup<(string? Type, string Name), MethodDefinition> ByMember =
        Replacements.ToLookup(one => (one.Type.FullName, one.Shim.Name), one => DefinitionOf(one.Shim));

    private static readonly Dictionary<string, List<(string Names, int Hook)>> HooksByType = [];

    /// <summary>Each replacing method, with the type whose member it replaces.</summary>
    public static IEnumerable<(Type Type, MethodInfo Shim)> Replacements =>
        from method in Methods
        let isMarked = method.IsDefined(typeof(ReplacesAttribute)) || method.IsDefined(typeof(ShimAttribute))
        from mark in (isMarked ? method : (MemberInfo)method.DeclaringType!)
            .GetCustomAttributes<ReplacesAttribute>()
        select (mark.Type, method);

    private static IEnumerable<MethodInfo> Methods => typeof(ShimTable).Assembly.GetTypes()
        .OrderBy(static type => type.Name, StringComparer.Ordinal)
        .SelectMany(static type => type.GetMethods(BindingFlags.Public | BindingFlags.Static)
            .OrderBy(static method => method.MetadataToken));

    public static MethodDefinition Method(Type type, string name) => DefinitionOf(type.GetMethod(name)!);

    public static MethodDefinition? Replacement(MethodReference called, string name) =>
        ByMember[(TypeName(called), name)].FirstOrDefault(shim => Fits(shim, called));

    public static List<(ShimAttribute Mark, MethodDefinition Method)> HooksOf(MethodReference called)
    {
        var type = TypeName(called);
        if (!HooksByType.TryGetValue(type, out var candidates))
        {
            HooksByType[type] = candidates =
            [
                .. from hook in Hooks.Index()
                   from member in hook.Item.Mark.Members
                   let cut = member.IndexOf(':')
                   where Wildcards.Match(member.AsSpan(..cut), type)
                   select (member[(cut + 2)..], hook.Index),
            ];
        }
        var fitting = candidates.Where(one => Wildcards.Match(one.Names, called.Name));
        return [.. fitting.Select(one => Hooks[one.Hook])];
    }

    /// <summary>Whether a shim's parameter can take a value of the type.</summary>
    public static bool Takes(ParameterDefinition parameter, TypeReference type) =>
        Shape(parameter.ParameterType) == Shape(type)
        || (parameter.ParameterType.MetadataType == MetadataType.Object && !type.IsValueType
            && type.MetadataType is MetadataType.Class or MetadataType.String or MetadataType.Array
                or MetadataType.GenericInstance);

    public static bool WantsSite(MethodDefinition shim) => shim.Parameters is [.., { Name: "site" }];

    private static MethodDefinition DefinitionOf(MethodInfo method) =>
        (MethodDefinition)Own.LookupToken(method.MetadataToken);

    private static string TypeName(MethodReference called) =>
        (called.DeclaringType is GenericInstanceType closed ? closed.ElementType : called.DeclaringType)
            .FullName;

    private static bool Fits(MethodDefinition shim, MethodReference called)
    {
        var parameters = shim.Parameters.Where(static one => one.Name is not ("self" or "site")).ToList();
        var isSetter = called.Name.StartsWith("set_", StringComparison.Ordinal);
        return parameters.Count == called.Parameters.Count
            && shim.Parameters is [{ Name: "self" }, ..] == (called.HasThis && shim.Name != "New")
            && shim.GenericParameters.Count == Signatures.TypeArguments(called).Count()
            && parameters.Zip(called.Parameters).All(pair => isSetter
                ? Takes(pair.First, pair.Second.ParameterType)
                : Shape(pair.First.ParameterType) == Shape(pair.Second.ParameterType));
    }

    private static string Shape(TypeReference type) => type switch
    {
        GenericParameter => "T",
        GenericInstanceType closed =>
            $"{closed.Name}<{string.Join(',', closed.GenericArguments.Select(Shape))}>",
        IModifierType modified => Shape(modified.ElementType),
        TypeSpecification other => $"{Shape(other.ElementType)} {other.MetadataType}",
        _ => type.Name,
    };
}
