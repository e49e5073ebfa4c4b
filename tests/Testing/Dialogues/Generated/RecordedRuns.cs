using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;
using Testbed.Foundation;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>
/// The hashes of results that a run with the real library has confirmed. librdkafka's threads race, so that
/// only some real runs of a script give these results. A recorded run spares the test that chance.
/// </summary>
internal static class RecordedRuns
{
    private static readonly string FilePath =
        Path.Combine(RepositoryFolder.Root, "tests", "Testing", "Dialogues", "Generated", "recorded.txt");

    public static bool MayRewrite => Environment.GetEnvironmentVariable("TESTBED_REWRITE") == "1";

    public static string[] Read() => File.ReadAllLines(FilePath);

    public static void Write(IEnumerable<string> lines) => File.WriteAllLines(FilePath, lines);

    /// <summary>Simulates a script, and hashes its steps, its results and the library's version.</summary>
    public static async Task<string> HashOf(Script script)
    {
        var (played, results) = await ScriptComparison.Simulate(script);
        string[] facts =
            [Library.VersionString, .. played.Settings, .. played.Steps.Select(it => it.Text), .. results];
        return $"{StableHash.Of(string.Join('\n', facts)):x16}";
    }
}
