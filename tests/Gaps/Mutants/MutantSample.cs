using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using Testbed.Foundation;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Gaps;

/// <summary>Draws mutants of engine/Node and engine/Log, and compiles them into one copy.</summary>
internal static class MutantSample
{
    public static readonly string[] Rooms = ["engine/Log/", "engine/Node/", "engine/Maintenance/"];

    /// <summary>
    /// A mutant's chance depends only on its own text, so a sample stays nearly the same as the code changes.
    /// </summary>
    /// <param name="sample">The seed of the choice.</param>
    /// <param name="count">The size of the sample, if there are enough mutants.</param>
    /// <param name="paths">The beginnings of the files' paths. If empty, all areas except tools.</param>
    public static List<Mutant> Draw(long sample, int count, IReadOnlyList<string> paths) =>
    [
        .. Rooms.SelectMany(static room => RoomCompiler.Of(room).SyntaxTrees)
            .SelectMany(MutantPlaces.In)
            .Where(mutant => paths.Count == 0
                ? EngineAreas.Of(mutant.File) != EngineAreas.Tools
                : paths.Any(path => mutant.File.StartsWith(path, StringComparison.Ordinal)))
            .GroupBy(static mutant => $"{mutant.File} {mutant.Kind} {mutant.Place}")
            .SelectMany(same => same.Select((mutant, i) => (mutant, Rank: Hash($"{sample} {same.Key} {i}"))))
            .OrderBy(static ranked => ranked.Rank)
            .Select(static ranked => ranked.mutant)
            .DistinctBy(static mutant => mutant.Place)
            .Where(static mutant => MutantRewriter.Compiles(mutant, RoomCompiler.Of(mutant.File)))
            .Take(count)
            .OrderBy(static mutant => mutant.File, StringComparer.Ordinal)
            .ThenBy(static mutant => mutant.Place.SpanStart),
    ];

    public static void CompileInto(ProgramCopy copy, List<Mutant> mutants)
    {
        var files = mutants.DistinctBy(static mutant => mutant.File).Select(
            mutant => MutantRewriter.Rewrite(mutant.Place.SyntaxTree, mutants).WithFilePath(mutant.File));
        foreach (var (name, bytes) in RoomCompiler.Compile(files))
        {
            File.WriteAllBytes(copy.PathOf($"{name}.dll"), bytes);
        }
    }

    private static ulong Hash(string text) => StableHash.Finish(StableHash.Add(StableHash.Seed, text));
}
