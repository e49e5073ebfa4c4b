using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Testbed.Tests.Shared;

/// <summary>Compiles sources of the repository, as they are or with changes, as its own build does.</summary>
internal static class SourceCompiler
{
    private static readonly CSharpParseOptions Syntax = new(LanguageVersion.Preview);

    public static SyntaxTree Tree(string text, string path = "") =>
        CSharpSyntaxTree.ParseText(text, Syntax, path, Encoding.UTF8);

    /// <summary>Against what the tests run with, but for the assemblies of these names.</summary>
    public static CSharpCompilation Of(
        string assembly, IEnumerable<SyntaxTree> trees, params IReadOnlyCollection<string> without)
    {
        var paths = (string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!;
        var references = paths.Split(Path.PathSeparator)
            .Where(path => !without.Contains(Path.GetFileNameWithoutExtension(path)))
            .Select(static path => MetadataReference.CreateFromFile(path));
        var options = new CSharpCompilationOptions(
            OutputKind.DynamicallyLinkedLibrary,
            optimizationLevel: OptimizationLevel.Release,
            checkOverflow: true,
            nullableContextOptions: NullableContextOptions.Annotations);    // the flow analysis is slow
        return CSharpCompilation.Create(assembly, trees, references, options);
    }

    /// <exception cref="InvalidOperationException">The sources do not compile.</exception>
    public static void Emit(CSharpCompilation compilation, Stream into)
    {
        var emitted = compilation.Emit(into);
        if (!emitted.Success)
        {
            var errors = emitted.Diagnostics.Where(static one => one.Severity == DiagnosticSeverity.Error);
            throw new InvalidOperationException(string.Join(Environment.NewLine, errors));
        }
    }
}
