using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Databases;

/// <summary>
/// Generated steps of several sessions give the same results through the bridge as directly.
/// </summary>
public sealed class InterleavingTests(ITestOutputHelper output)
{
    // Backends that wake up together race on the real server, so a script may have several right results.
    private const int DirectTriesMax = 30;
    private const string Play = nameof(Interleavings.Play);

    public static TheoryData<string, int> Shapes => new()
    {
        { "read committed", 2 }, { "repeatable read", 2 }, { "serializable", 2 },
        { "read committed", 3 }, { "repeatable read", 3 }, { "serializable", 3 },
    };

    [TheoryWith(Need.Postgres)]
    [MemberData(nameof(Shapes))]
    public Task A_few_scripts_agree(string level, int sessions) => Compare(level, sessions, count: 6);

    [TheoryWith(Need.Long | Need.Postgres)]
    [MemberData(nameof(Shapes))]
    public Task Many_scripts_agree(string level, int sessions) => Compare(level, sessions, count: 60);

    [TheoryWith(Need.Postgres)]
    [InlineData(false)]
    [InlineData(true)]
    public void Contending_sessions_repeat_exactly(bool isShared)
    {
        object[] arguments = ["read committed", 3, Enumerable.Range(100, 5).ToArray()];

        var runs = Enumerable.Range(0, 3)
            .Select(_ => Worlds.Simulated(seed: 7, isShared, typeof(Interleavings), Play, arguments))
            .ToList();

        Assert.Contains("2 wait", runs[0].Result);
        Assert.Equal(runs[1], runs[2]);
    }

    private async Task Compare(string level, int sessions, int count)
    {
        int[] seeds = [.. Enumerable.Range(1, count)];
        var bridged = Worlds.Simulated(typeof(Interleavings), Play, level, sessions, seeds)
            .Split(Interleavings.Separator);
        Dictionary<int, string> direct = [];
        for (var tries = 1; tries <= DirectTriesMax && seeds.Length > 0; tries++)
        {
            var all = await Worlds.Direct(typeof(Interleavings), Play, level, sessions, seeds);
            direct = seeds.Zip(all.Split(Interleavings.Separator)).ToDictionary();
            seeds = [.. seeds.Where(seed => direct[seed] != bridged[seed - 1])];
            output.WriteLine($"{seeds.Length} scripts differ after try {tries}");
        }

        output.WriteLine(string.Join(", ", new[] { "1 wait", "2 wait", "40P01", "40001", "23505" }.Select(
            word => $"{bridged.Sum(script => script.Split(word).Length - 1)} x {word}")));
        Assert.Contains(bridged, script => script.Contains($"{sessions - 1} wait"));
        Assert.True(
            seeds is [],
            string.Concat(seeds.Select(seed => $"\nbridge: {bridged[seed - 1]}\ndirect: {direct[seed]}")));
    }
}
