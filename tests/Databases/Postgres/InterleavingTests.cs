using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Databases;

/// <summary>Generated steps of several sessions give the same results through the bridge as directly.</summary>
public sealed class InterleavingTests(ITestOutputHelper output)
{
    // Backends that wake up together race on the real server, so a script may have several right results.
    private const int DirectTriesMax = 30;

    public static TheoryData<string, int> Shapes => new()
    {
        { "read committed", 2 }, { "repeatable read", 2 }, { "serializable", 2 },
        { "read committed", 3 }, { "repeatable read", 3 }, { "serializable", 3 },
    };

    [ServerTheory(Needs.Postgres)]
    [MemberData(nameof(Shapes))]
    public Task A_few_scripts_agree(string level, int sessions) => Compare(level, sessions, count: 10);

    [ServerTheory(Needs.Postgres | Needs.LongTests)]
    [MemberData(nameof(Shapes))]
    public Task Many_scripts_agree(string level, int sessions) => Compare(level, sessions, count: 200);

    [ServerFact(Needs.Postgres)]
    public void Contending_sessions_repeat_exactly()
    {
        object[] arguments = ["read committed", 3, Enumerable.Range(100, 20).ToArray()];

        var runs = Enumerable.Range(0, 3)
            .Select(_ => Worlds.Simulated(seed: 7, typeof(Interleavings), nameof(Interleavings.Play), arguments))
            .ToList();

        Assert.Contains("got 40P01", runs[0].Result);
        Assert.Equal(runs[1], runs[2]);
    }

    private async Task Compare(string level, int sessions, int count)
    {
        int[] seeds = [.. Enumerable.Range(1, count)];
        var bridged = Worlds.Simulated(typeof(Interleavings), nameof(Interleavings.Play), level, sessions, seeds)
            .Split(Interleavings.Separator);
        Dictionary<int, string> direct = [];
        for (var tries = 1; tries <= DirectTriesMax && seeds.Length > 0; tries++)
        {
            var all = await Worlds.Direct(typeof(Interleavings), nameof(Interleavings.Play), level, sessions, seeds);
            direct = seeds.Zip(all.Split(Interleavings.Separator)).ToDictionary();
            seeds = [.. seeds.Where(seed => direct[seed] != bridged[seed - 1])];
            output.WriteLine($"after try {tries}, these seeds differ: {string.Join(' ', seeds)}");
        }

        output.WriteLine(string.Join(", ", new[] { "waits", "40P01", "40001", "23505" }.Select(
            word => $"{bridged.Sum(script => script.Split(word).Length - 1)} x {word}")));
        Assert.Contains(bridged, static script => script.Contains("waits"));
        Assert.True(
            seeds is [],
            string.Concat(seeds.Select(seed => $"\nbridged: {bridged[seed - 1]}\ndirect:  {direct[seed]}\n")));
    }
}
