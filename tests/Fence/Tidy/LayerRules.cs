using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Testbed.Tests.Fence;

/// <summary>Rules about which rooms the code of a room speaks of.</summary>
internal static class LayerRules
{
    /// <summary>Further namespaces. The manual shows those in sim/World to users.</summary>
    private static readonly (string Path, string Namespace)[] Exceptions =
    [
        ("engine/Wire/Records/", "Testbed.Wire.Records"),
        ("engine/Wire.Generator/Emit/", "Testbed.Wire.Generator.Emit"),
        ("engine/Wire.Generator/Schema/", "Testbed.Wire.Generator.Schema"),
        ("runner/Testing/Templates/content/Worker/", "KafkaTests.Worker"),
        ("sim/World/DamageLedger.cs", "Testbed.Sim.Oracles"),
        ("sim/World/", "Testbed.Sim"),
    ];

    /// <summary>Code has the namespace of its room, or of its folder if the room has layers.</summary>
    public static IEnumerable<string> Namespaces(TidyFile file)
    {
        if (!file.IsCode || Room.Of(file.Path) is not { } room)
        {
            return [];
        }
        var expected = Exceptions.FirstOrDefault(it => file.Path.StartsWith(it.Path)).Namespace
            ?? (IsForUsersOfSimulation(file) ? room.Namespace : room.NamespaceOf(file.Path));
        return file.Syntax.DescendantNodes().OfType<BaseNamespaceDeclarationSyntax>()
            .Where(space => space.Name.ToString() != expected)
            .Select(space => file.At(space, $"is in {space.Name}, not in {expected}"));
    }

    /// <summary>
    /// Every mention of another room's namespace: using directives and names written in full. The compiled
    /// assemblies are held to the same by their references; this says it in the file that did it.
    /// </summary>
    public static IEnumerable<string> Usings(TidyFile file)
    {
        if (!file.IsCode || Room.Of(file.Path) is not { } room)
        {
            return [];
        }
        var from = file.Syntax.DescendantNodes()
            .OfType<BaseNamespaceDeclarationSyntax>()
            .FirstOrDefault()?.Name.ToString() ?? "";
        return file.Syntax.DescendantNodes().OfType<QualifiedNameSyntax>()
            .Where(name => name.Parent is not QualifiedNameSyntax and not BaseNamespaceDeclarationSyntax)
            .Where(name => !room.MayMention(name.ToString()) || NodePeers.MayNotUse(from, name.ToString()))
            .Select(name => file.At(name, $"uses {name}, which {from} may not"));
    }

    /// <summary>A user's test reaches all public types of that package with one using directive.</summary>
    private static bool IsForUsersOfSimulation(TidyFile file) =>
        file.Path.StartsWith("runner/Testing/Simulation/")
        && file.Syntax.DescendantNodes().OfType<BaseTypeDeclarationSyntax>()
            .Any(type => type.Modifiers.Any(SyntaxKind.PublicKeyword));
}
