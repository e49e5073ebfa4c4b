using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Planted;

/// <summary>
/// Runs transactions in which producer epochs run out. A run is too short to use 32,767 epochs, so a changed
/// copy of the coordinator gives each new transactional id a high first epoch.
/// </summary>
public sealed class EpochExhaustionTests(ITestOutputHelper output)
{
    private static readonly SourceEdit HighFirstEpoch = new(
        "engine/Node/Transactions/TransactionRules.cs",
        "new ProducerStamp(inputs.SpareId, 0)",
        "new ProducerStamp(inputs.SpareId, (short)(entry is null ? 32_766 - inputs.WallMs % 8 : 0))");

    [Theory]
    [InlineData("1..3")]
    public Task Producers_get_a_new_id_when_their_epochs_run_out(string seeds) => Sweep(seeds);

    [LongTheory]
    [InlineData("1..400")]
    public Task Exhausted_epochs_break_no_promise_under_many_faults(string seeds) => Sweep(seeds);

    private async Task Sweep(string seeds)
    {
        using var program = MutatedProgram.Build(new PlantedBug("high-epochs", [], [HighFirstEpoch]));
        var sweep = await program.Run(
            "sim", "sweep", "--seeds", seeds, "--transactions", "all", "--jobs", "1");
        output.WriteLine(sweep.Output);
        Assert.Equal(0, sweep.ExitCode);
        Assert.Contains("client.epochs-exhausted", sweep.Output);
    }
}
