using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using Xunit;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>
/// Runs each dialogue with Confluent.Kafka against a real broker, and with the simulated clients in the
/// simulator. Both must see the same.
/// </summary>
public sealed class DialogueTests(RealDialogues real) : IClassFixture<RealDialogues>
{
    public static TheoryData<string> Names => [.. All.Keys];

    internal static Dictionary<string, Action<Talk>> All { get; } = new(
    [
        .. ProducerDialogues.All, .. ConsumerDialogues.All, .. OffsetDialogues.All, .. GroupDialogues.All,
        .. TransactionDialogues.All, .. AdminDialogues.All, .. SettingDialogues.All,
        .. TimingDialogues.All, .. TroubleDialogues.All,
    ]);

    [Theory]
    [MemberData(nameof(Names))]
    public async Task The_simulated_clients_behave_as_the_real_library(string name)
    {
        var ours = string.Join('\n', await DialogueRuns.Simulated(LinesOf(name)));
        var theirs = string.Join('\n', await OrFailure(real.Of(name)));

        // Load can change a real run, so one that differs gets more attempts.
        for (var attempt = 0; attempt < 2 && ours != theirs; attempt++)
        {
            theirs = string.Join('\n', await OrFailure(DialogueRuns.Real(LinesOf(name))));
        }
        Assert.NotEmpty(theirs);
        Assert.True(ours == theirs, $"real:\n{theirs}\nsimulated:\n{ours}");
    }

    internal static Func<Talk, List<string>> LinesOf(string name) => talk =>
    {
        All[name](talk);
        return [.. talk.Lines];
    };

    private static async Task<List<string>> OrFailure(Task<List<string>> run) =>
        await Record.ExceptionAsync(() => run) is { } error ? [$"{error}"] : await run;
}
