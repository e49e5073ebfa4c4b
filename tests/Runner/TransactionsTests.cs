using System.IO;
using System.Linq;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Operations;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner;

/// <summary>`testbed transactions` against our own broker, and against Kafka beside Kafka's tool.</summary>
public sealed class TransactionsTests
{
    private const string Partition = "--topic t --partition 0";
    private const string FindHanging = "find-hanging --max-transaction-timeout 0";

    private string _address = "";

    [Fact]
    public async Task An_operator_unblocks_a_partition_of_our_broker()
    {
        var broker = new OwnBroker([TransactionWriter.NoVerification]);
        await broker.InitializeAsync();
        try
        {
            await Prepare(broker.Address);
            await Inspect();
            await Unblock();
        }
        finally
        {
            await broker.DisposeAsync();
        }
    }

    [FactWith(Need.Long | Need.Kafka)]
    public async Task An_operator_unblocks_a_partition_of_Kafka_and_sees_the_tables_of_Kafkas_tool()
    {
        var kafka = new KafkaBroker { Settings = [TransactionWriter.NoVerification] };
        await kafka.InitializeAsync();
        try
        {
            await Prepare(kafka.Address);
            await AssertSame("list");
            await AssertSame($"describe-producers {Partition}");
            await Inspect();
            await AssertSame($"{FindHanging} --broker-id 1", skippedColumn: 7);
            await AssertSame("describe --transactional-id open", skippedColumn: 7);
            await Unblock();
        }
        finally
        {
            await kafka.DisposeAsync();
        }
    }

    private async Task Prepare(string address)
    {
        _address = address;
        await Invocation.Run($"topics --create --topic t --bootstrap-server {address}".Split(' '));
        await TransactionWriter.Write(address, "t");
    }

    private async Task Inspect()
    {
        Assert.Equal(["CompleteCommit", "Ongoing"], await Column("list", "transactionState"));
        Assert.Equal(["open"], await Column("list --transactional-id-pattern o.*", "transactionalId"));
        Assert.Empty(
            await Column("list --duration-filter 600000 --transactional-id-pattern open", "producerId"));
        Assert.Contains(
            "\"topicPartitions\":[{\"topic\":\"t\",\"partition\":0}]",
            (await Run("describe --transactional-id open --json")).Text);
        var starts =
            await Column($"describe-producers {Partition} --broker-id 1", "currentTransactionStartOffset");
        Assert.Equal(["", "0", "1"], starts.Order());
        Assert.Equal([$"{TransactionWriter.HangingId}"], await Column(FindHanging, "producerId"));
        Assert.Empty(await Column("find-hanging --topic t", "producerId"));

        await AssertFails("describe --transactional-id none", "transactional id 'none' does not exist");
        await AssertFails("forceTerminateTransaction --transactionalId none", "'none' does not exist");
        await AssertFails("list --transactional-id-pattern (", "must be a regular expression");
        await AssertFails("describe-producers --topic u --partition 0", "Topic 'u' does not exist");
        await AssertFails("describe-producers --topic t --partition 1", "has no partition 1");
        await AssertFails($"describe-producers {Partition} --broker-id 9", "broker 9 has no replica of t-0");
        await AssertFails("find-hanging --broker-id 9", "broker 9: BROKER_NOT_AVAILABLE");
        await AssertFails($"abort {Partition} --start-offset 2", "no open transaction starts at offset 2");
    }

    private async Task Unblock()
    {
        Assert.Empty(await ReadCommitted());
        Assert.Contains("Fenced", (await Run("forceTerminateTransaction --transactionalId open")).Error);
        Assert.Empty(await ReadCommitted());
        Assert.Contains("Wrote an abort marker", (await Run($"abort {Partition} --start-offset 1")).Error);
        Assert.Empty(await Column(FindHanging, "producerId"));
        Assert.Equal(["done"], await ReadCommitted());
    }

    private async Task<string[]> ReadCommitted()
    {
        const string Consume = "consume --topic t --from-beginning --exit-at-end";
        var run = await Invocation.Run(
            $"{Consume} --isolation-level read_committed --bootstrap-server {_address}".Split(' '));
        Assert.Equal(ExitCode.Ok, run.ExitCode);
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder.PathOf("c"), "isolation.level=read_committed");
        var byFile = await Invocation.Run(
            [.. Consume.Split(' '), "--consumer.config", folder.PathOf("c"), "--bootstrap-server", _address]);
        Assert.Equal(run.Lines, byFile.Lines);
        return run.Lines;
    }

    /// <summary>Kafka's tool prints rows in any order. A duration differs between two runs.</summary>
    private async Task AssertSame(string flags, int skippedColumn = -1)
    {
        var theirs = await KafkaPrograms.Run("", Words(flags));
        Assert.Equal(Rows(theirs), Rows((await Run(flags)).Text));

        string[] Rows(string text) => [.. text.Split('\n')
            .Select((line, row) =>
                string.Join('\t', line.Split('\t').Where((_, index) => row == 0 || index != skippedColumn)))
            .Order()];
    }

    private async Task AssertFails(string flags, string expected)
    {
        var run = await Run(flags);
        Assert.Equal((ExitCode.Failed, ""), (run.ExitCode, run.Text));
        Assert.Contains(expected, run.Error);
    }

    private async Task<string[]> Column(string flags, string name)
    {
        var run = await Run($"{flags} --json");
        Assert.Equal("", run.Error);
        using var rows = JsonDocument.Parse(run.Text);
        return [.. rows.RootElement.EnumerateArray().Select(row => row.GetProperty(name).ToString())];
    }

    private Task<Invocation> Run(string flags) => Invocation.Run(Words(flags));

    private string[] Words(string flags) => $"transactions --bootstrap-server {_address} {flags}".Split(' ');
}
