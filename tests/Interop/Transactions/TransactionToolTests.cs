using System.Threading.Tasks;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Interop;

/// <summary>Kafka's `features` and `transactions` tools, while Java clients run transactions.</summary>
public sealed class TransactionToolTests(ITestOutputHelper output)
{
    private const string Copier = nameof(ProcessorKind.JavaCopier);

    [FactWith(Need.Long | Need.Kcat | Need.JavaTools)]
    public async Task Java_clients_stay_exactly_once_while_the_transaction_version_changes()
    {
        await using var run = await ExactlyOnceRun.Start();
        await run.Begin([ProcessorKind.Streams, ProcessorKind.JavaCopier]);
        foreach (var (verb, level) in new[] { ("downgrade", 1), ("downgrade", 0), ("upgrade", 2) })
        {
            await Tool(run, "features", verb, "--feature", $"transaction.version={level}");
            await run.AllCommitMore();
            Assert.Matches(
                $@"transaction\.version.*FinalizedVersionLevel: {level}\s",
                await Tool(run, "features", "describe"));
            // Clients learn the finalized version only when they connect.
            await run.Cluster.Nodes[level].Kill();
            await run.Cluster.Nodes[level].Restart();
            await run.IsInSync();
            await run.AllCommitMore();
        }
        await Inspect(run);

        var results = await run.Finish();
        Assert.All(results.Values, result =>
        {
            output.WriteLine(result.Report);
            Assert.True(result.Problems.Count == 0, string.Join('\n', [.. result.Problems, run.Cluster.Log]));
        });
    }

    private async Task Inspect(ExactlyOnceRun run)
    {
        const string Transactions = "transactions";
        Assert.Contains(Copier, await Tool(run, Transactions, "list"));
        Assert.Contains(Copier, await Tool(run, Transactions, "describe", "--transactional-id", Copier));
        Assert.Matches(
            @"\n[0-9]+\s",
            await Tool(run, Transactions, "describe-producers", "--topic", Copier, "--partition", "0"));
        Assert.DoesNotContain(Copier, await Tool(run, Transactions, "find-hanging", "--topic", Copier));
        await Tool(run, Transactions, "forceTerminateTransaction", "--transactionalId", Copier);
        await run.AllCommitMore();
    }

    private async Task<string> Tool(ExactlyOnceRun run, string tool, params string[] arguments)
    {
        var result = await ClientProgram.Run(Clients.JavaCommand(tool, run.Cluster.Bootstrap, arguments));
        output.WriteLine($"{tool} {string.Join(' ', arguments)}\n{result.Text}");
        return result.Succeeded(run.Cluster.Node(1)).Text;
    }
}
