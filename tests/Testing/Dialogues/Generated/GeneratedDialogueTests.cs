using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>
/// Generated call sequences must give the same results with the real and the simulated clients.
/// </summary>
/// <remarks>
/// Each run has its own cluster of one broker, without faults. A script pauses after each call, so that
/// background work can end. A real run that differs is repeated with longer pauses. If all repetitions
/// differ, the test prints the shrunk script with both results.
/// </remarks>
public sealed class GeneratedDialogueTests
{
    private const int FixedSeeds = 20;

    [LongFact]
    public async Task Scripts_give_the_recorded_results_of_the_real_library()
    {
        var runs = await Task.WhenAll(Seeds(1, FixedSeeds).Select(static async one => (
            Name: one,
            Line: $"{one.Kind} {one.Seed} {await RecordedRuns.HashOf(Scripts.Of(one.Kind, one.Seed))}")));
        var changed = runs.ExceptBy(RecordedRuns.Read(), run => run.Line).Select(run => run.Name).ToList();
        if (changed.Count > 0)
        {
            await Compare(changed);
            Assert.True(
                RecordedRuns.MayRewrite,
                $"The real library confirms new results of {string.Join(", ", changed)}. "
                    + "To record them, run this test with TESTBED_REWRITE=1.");
            RecordedRuns.Write(runs.Select(static run => run.Line));
        }
    }

    [LongTheory]
    [InlineData(1, FixedSeeds)]
    [InlineData(1_000, 50)]
    public Task Scripts_give_the_same_results_with_both_libraries(int firstSeed, int count) =>
        Compare(Seeds(firstSeed, count));

    [Fact]
    public async Task Another_result_has_another_hash()
    {
        static Task<string> HashWith(int result) =>
            RecordedRuns.HashOf(new(typeof(IClient), [], [new("a call", _ => result)]));

        Assert.NotEqual(await HashWith(1), await HashWith(2));
    }

    [Theory]
    [InlineData(typeof(IConsumer<string, string>))]
    [InlineData(typeof(IProducer<string, string>))]
    [InlineData(typeof(IAdminClient))]
    public void The_fixed_scripts_call_every_member_and_set_every_option(Type client)
    {
        var steps = Seeds(1, FixedSeeds).Select(static one => Scripts.Of(one.Kind, one.Seed))
            .Where(script => script.Client == client)
            .SelectMany(static script => script.Steps)
            .ToList();
        var members = ClientMembers.Of(client);
        Assert.Empty(members.Except(steps.Select(static step => step.Member)));
        var given = steps.SelectMany(static step => step.Arguments).ToLookup(static one => one?.GetType());
        var options = members.SelectMany(static member => member.GetParameters())
            .Where(static parameter => parameter.Name == "options")
            .SelectMany(static parameter => parameter.ParameterType.GetProperties());
        Assert.All(options, option => Assert.Contains(
            given[option.DeclaringType],
            one => !Equals(option.GetValue(one), option.GetValue(Activator.CreateInstance(one!.GetType())))));
    }

    [Fact]
    public async Task A_difference_is_found_and_shrunk()
    {
        var same = new ScriptStep("the same", static _ => 1);
        var different = new ScriptStep("the clock", static scene => scene.Talk.Time == TimeProvider.System);
        var found =
            await ScriptComparison.Compare(new(typeof(IClient), ["acks=1"], [same, different, same]), [0]);
        var shrunk = (await ScriptComparison.Shrink(found!)).Script;
        Assert.Equal([different], shrunk.Steps);
        Assert.Empty(shrunk.Settings);
    }

    private static IEnumerable<(string Kind, int Seed)> Seeds(int first, int count) =>
        Scripts.Kinds.Keys.SelectMany(
            _ => Enumerable.Range(first, count), static (kind, seed) => (kind, seed));

    private static async Task Compare(IEnumerable<(string Kind, int Seed)> seeds)
    {
        var results = await Task.WhenAll(seeds.Select(static async one => (
            Name: one,
            Found: await ScriptComparison.Compare(
                Scripts.Of(one.Kind, one.Seed), ScriptComparison.RealPausesMs))));
        if (Array.FindAll(results, static one => one.Found is not null) is [var first, ..] all)
        {
            var names = string.Join(", ", all.Select(static one => one.Name));
            Assert.Fail(
                $"These differ: {names}. The first, shrunk:\n{await ScriptComparison.Shrink(first.Found!)}");
        }
    }
}
