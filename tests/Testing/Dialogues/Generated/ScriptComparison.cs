using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>Runs a script with both libraries, and shrinks it if their results differ.</summary>
internal static class ScriptComparison
{
    private const int SimulatedPauseMs = 1_000;

    /// <summary>
    /// A real run that differs is repeated with longer pauses, because load and librdkafka's timers delay its
    /// background work. The script passes as soon as one real run equals the simulated run.
    /// </summary>
    public static int[] RealPausesMs { get; } = [400, 1_500, 2_500, 4_000, 8_000];

    /// <summary>Returns the first difference of the real run that came furthest, or null.</summary>
    public static async Task<ScriptDifference?> Compare(Script script, int[] pausesMs)
    {
        (script, var ours) = await Simulate(script);
        List<string> furthest = [];
        foreach (var pauseMs in pausesMs)
        {
            var theirs =
                await DialogueRuns.Real(talk => UntilDifferent(script.Play(talk, pauseMs), ours).ToList());
            if (theirs.SequenceEqual(ours) || IsFailedClose(script.Steps[theirs.Count - 1], theirs[^1]))
            {
                return null;
            }
            furthest = theirs.Count >= furthest.Count ? theirs : furthest;
        }
        var cut = script with { Steps = [.. script.Steps.Take(furthest.Count)] };
        return new(cut, furthest, ours[furthest.Count - 1]);
    }

    /// <summary>Returns the script without calls that never end, and its simulated results.</summary>
    public static async Task<(Script Script, List<string> Results)> Simulate(Script script)
    {
        var results = await DialogueRuns.Simulated(talk => script.Play(talk, SimulatedPauseMs).ToList());
        return script.Steps.Zip(results).FirstOrDefault(NeverEnds).First is { } endless
            ? await Simulate(script with { Steps = [.. script.Steps.Where(step => step != endless)] })
            : (script, results);
    }

    /// <summary>
    /// Tries all smaller scripts at once, and continues with the shortest that differs alike.
    /// </summary>
    public static async Task<ScriptDifference> Shrink(ScriptDifference found)
    {
        var tried =
            await Task.WhenAll(found.Script.Smaller.Select(static one => Compare(one, RealPausesMs[1..2])));
        var smaller = tried
            .Where(one => one?.Simulated == found.Simulated && one.Real[^1] == found.Real[^1])
            .MinBy(static one => one!.Real.Count);
        return smaller is null ? found : await Shrink(smaller);
    }

    /// <summary>
    /// Recognizes by its simulated result a call that Confluent.Kafka never ends.
    /// </summary>
    private static bool NeverEnds((ScriptStep Step, string Line) call) => call.Step.Member?.Name switch
    {
        "DeleteRecordsAsync" => call.Line.StartsWith("[Faulted, KafkaException"),
        "DescribeUserScramCredentialsAsync" => call.Line.EndsWith("Descriptions=[]}"),
        _ => false,
    };

    /// <summary>During a rebalance, librdkafka's Close may throw or hang. The script ends there.</summary>
    private static bool IsFailedClose(ScriptStep step, string real) =>
        step.Member?.Name == "Close" && (real.Contains("Local_Destroy") || real.StartsWith("'hangs'"));

    private static IEnumerable<string> UntilDifferent(IEnumerable<string> lines, List<string> expected)
    {
        foreach (var (line, other) in lines.Zip(expected))
        {
            yield return line;
            if (line != other)
            {
                yield break;
            }
        }
    }
}

/// <summary>A script whose last step has different results.</summary>
internal sealed record ScriptDifference(Script Script, List<string> Real, string Simulated)
{
    public override string ToString() => string.Join('\n',
    [
        $"settings: {string.Join(' ', Script.Settings)}",
        .. Script.Steps.Zip(Real.SkipLast(1), static (step, line) => $"{step} -> {line}"),
        $"{Script.Steps[^1]}\n  real:      {Real[^1]}\n  simulated: {Simulated}",
    ]);
}
