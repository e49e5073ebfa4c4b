using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Testbed.Tests.Fence;

/// <summary>
/// Finds cycles among the parts of a folder. A part is a subfolder with all that it contains, or a loose
/// file. The compiler resolves the names in the sources, because folders may share a namespace, and compiled
/// code has lost the uses of constants.
/// </summary>
internal sealed class FolderCycles
{
    private readonly string _folder;
    private readonly Dictionary<(string From, string To), string> _firstUses = [];

    private FolderCycles(string folder) => _folder = folder + "/";

    /// <summary>Describes the shortest cycle through each subfolder, with one use for each step.</summary>
    public static IReadOnlyList<string> In(string folder, IEnumerable<TidyFile> files) =>
        Of(folder, files).Cycles();

    /// <summary>
    /// Describes the cycles, and each use of a subfolder that stands higher in the table of the README.
    /// </summary>
    public static IReadOnlyList<string> AgainstReadme(string folder, IEnumerable<TidyFile> files)
    {
        var graph = Of(folder, files);
        var readme = files.Single(file => file.Path == $"{folder}/README.md");
        var order = readme.Text.Split('\n').Where(line => line.StartsWith("| `"))
            .SelectMany(row => row.Split('|')[1].Split('`'))
            .Where(name => name.Split('/') is [_, ""])
            .Select(name => name[..^1])
            .ToList();
        return [.. graph.Cycles(), .. graph.Against(order)];
    }

    private static FolderCycles Of(string folder, IEnumerable<TidyFile> files)
    {
        var graph = new FolderCycles(folder);
        graph.Read([.. files
            .Where(file => file.IsCode && file.Path.StartsWith(graph._folder))
            .Select(file => file.Syntax.SyntaxTree)]);
        return graph;
    }

    private void Read(List<SyntaxTree> trees)
    {
        var compilation = Snippet.World.AddSyntaxTrees(trees);
        var declarers = trees.SelectMany(tree => tree.GetRoot().DescendantNodes())
            .Where(node => DeclaredName(node) is not null)
            .ToLookup(DeclaredName, node => PartOf(node.SyntaxTree));
        foreach (var tree in trees)
        {
            var (model, from) = (compilation.GetSemanticModel(tree, ignoreAccessibility: true), PartOf(tree));
            foreach (var name in tree.GetRoot().DescendantNodes().OfType<SimpleNameSyntax>())
            {
                // Resolving is slow, so it is left out unless the name could add a dependency.
                var text = name.Identifier.Text;
                if (declarers[text].Concat(declarers[text + "Attribute"]).Any(to => IsNew(from, to))
                    && DeclarerOf(model.GetSymbolInfo(name)) is { } declarer
                    && IsNew(from, declarer))
                {
                    _firstUses[(from, declarer)] = $"{tree.FilePath} uses {text}";
                }
            }
        }
    }

    /// <summary>Code reaches all other members through a type or an extension that it names.</summary>
    private static string? DeclaredName(SyntaxNode node) => node switch
    {
        BaseTypeDeclarationSyntax type => type.Identifier.Text,
        DelegateDeclarationSyntax type => type.Identifier.Text,
        MethodDeclarationSyntax { ParameterList.Parameters: [var first, ..] } method
            when first.Modifiers.Any(SyntaxKind.ThisKeyword) => method.Identifier.Text,
        MethodDeclarationSyntax { Parent: ExtensionBlockDeclarationSyntax } it => it.Identifier.Text,
        PropertyDeclarationSyntax { Parent: ExtensionBlockDeclarationSyntax } it => it.Identifier.Text,
        _ => null,
    };

    private string? DeclarerOf(SymbolInfo found) =>
        (found.Symbol ?? found.CandidateSymbols.FirstOrDefault())
            is (INamedTypeSymbol or IMethodSymbol or IPropertySymbol { ContainingType.IsExtension: true })
            and ISymbol { Locations: [{ SourceTree: { } tree }, ..] }
            ? PartOf(tree)
            : null;

    private bool IsNew(string from, string to) => from != to && !_firstUses.ContainsKey((from, to));

    private string PartOf(SyntaxTree tree) => tree.FilePath[_folder.Length..].Split('/')[0];

    private IEnumerable<string> Against(List<string> order)
    {
        var unlisted = _firstUses.Keys.SelectMany(use => new[] { use.From, use.To })
            .Where(part => !part.EndsWith(".cs"))
            .Except(order)
            .Select(part => $"{_folder}README.md does not list {part}/");
        return unlisted.Concat(
            from use in _firstUses
            where order.Contains(use.Key.To) && order.IndexOf(use.Key.To) < order.IndexOf(use.Key.From)
            select $"{use.Value}, but {use.Key.To}/ stands above {use.Key.From}/ in {_folder}README.md");
    }

    private List<string> Cycles() =>
        _firstUses.Count == 0 ? [$"{_folder} has no parts that use each other"] : ShortestCycles();

    private List<string> ShortestCycles() => _firstUses.Keys.Select(use => use.From).Distinct().Order()
        .Where(part => !part.EndsWith(".cs"))
        .Select(ShortestCycle)
        .OfType<string[]>()
        .DistinctBy(cycle => string.Join(' ', cycle.Skip(1).Order()))
        .Select(cycle => $"{string.Join(" > ", cycle)}: "
            + string.Join("; ", cycle.Zip(cycle.Skip(1), (from, to) => _firstUses[(from, to)]))
            + ". Move the shared type to a folder below its users.")
        .ToList();

    private string[]? ShortestCycle(string start)
    {
        var seen = new HashSet<string>();
        var paths = new Queue<string[]>([[start]]);
        while (paths.TryDequeue(out var path))
        {
            foreach (var (_, next) in _firstUses.Keys.Where(use => use.From == path[^1]).Order())
            {
                if (next == start)
                {
                    return [.. path, next];
                }
                if (seen.Add(next))
                {
                    paths.Enqueue([.. path, next]);
                }
            }
        }
        return null;
    }
}
