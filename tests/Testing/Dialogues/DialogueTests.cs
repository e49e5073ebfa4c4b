using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using Xunit;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>
/// Runs each dialogue with Confluent.Kafka against a real broker, and with the simulated clients in the
/// simulator. Both must see the same, except as listed.
/// </summary>
public sealed class DialogueTests(RealDialogues real) : IClassFixture<RealDialogues>
{
    private static readonly Dictionary<string, string> Differences = new()
    {
        ["a type without a serializer"] = "The simulated clients use JSON, where Confluent.Kafka throws.",
        ["the revoked handler after Unsubscribe"] = "It runs in Unsubscribe, and not in the next Consume.",
    };

    public static TheoryData<string> Names => [.. All.Keys];

    internal static Dictionary<string, Action<Talk>> All { get; } = new(
    [
        .. ProducerDialogues.All, .. ConsumerDialogues.All, .. OffsetDialogues.All, .. GroupDialogues.All,
        .. TransactionDialogues.All, .. AdminDialogues.All, .. SettingDialogues.All,
    ]);

    [Theory]
    [MemberData(nameof(Names))]
    public async Task The_simulated_clients_behave_as_the_real_library(string name)
    {
        var (ours, theirs) = (string.Join('\n', Simulate(All[name])), string.Join('\n', await real.Of(name)));
        Assert.NotEmpty(theirs);
        Assert.True(
            Differences.ContainsKey(name) == (ours != theirs), $"real:\n{theirs}\nsimulated:\n{ours}");
    }

    private static List<string> Simulate(Action<Talk> dialogue)
    {
        List<string> lines = [];
        var settings = new Dictionary<string, string> { ["group.min.session.timeout.ms"] = "100" };
        OneRun.Passes(
            cluster =>
            {
                cluster.CreateTopic("t");
                cluster.CreateTopic("m", 3);
                lines = cluster.Call(host =>
                {
                    using var talk = new Talk(host, "simulated");
                    dialogue(talk);
                    return talk.Lines;
                });
            },
            settings);
        return lines;
    }
}
