using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using Microsoft.CodeAnalysis;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Planted;

/// <summary>Applies the edits of planted bugs to source files.</summary>
internal static class MutatedSources
{
    /// <summary>Returns the changed files of a bug.</summary>
    public static IEnumerable<SyntaxTree> Of(PlantedBug bug) =>
        bug.Edits.GroupBy(static edit => edit.File).Select(static file => Change(file.Key, file));

    /// <exception cref="InvalidOperationException">An edit does not fit the file any more.</exception>
    public static SyntaxTree Change(string file, IEnumerable<SourceEdit> edits)
    {
        var text = File.ReadAllText(Path.Combine(RepositoryFolder.Root, file));
        foreach (var edit in edits)
        {
            if (text.Split(edit.Before).Length != 2)
            {
                throw new InvalidOperationException($"{file} does not have this text once:\n{edit.Before}");
            }
            text = text.Replace(edit.Before, edit.After, StringComparison.Ordinal);
        }
        return SourceCompiler.Tree(text, file);
    }
}
