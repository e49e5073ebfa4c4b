using System.Threading.Tasks;
using Testbed.Operations;
using Xunit;

namespace Testbed.Tests.Runner;

/// <summary>`testbed configs --alter` says which records a change deletes.</summary>
public sealed class DeletionWarningTests(OwnBroker broker) : IClassFixture<OwnBroker>
{
    [Fact]
    public async Task At_a_terminal_only_a_yes_changes_a_setting_that_deletes_records()
    {
        await Fill("asked", "cleanup.policy=compact --config retention.bytes=0");
        var change = Words("configs --alter --topic asked --add-config cleanup.policy=delete");

        var refused = await Invocation.RunAtTerminal("n\n", change);
        Assert.Equal(ExitCode.Failed, refused.ExitCode);
        Assert.Contains("Retention will delete 3 records: offsets 0 to 2 of asked-0.", refused.Error);
        Assert.Contains("cleanup.policy=compact", (await Run("configs --describe --topic asked")).Text);

        Assert.Equal(ExitCode.Ok, (await Invocation.RunAtTerminal("y\n", change)).ExitCode);
        Assert.Contains("cleanup.policy=delete", (await Run("configs --describe --topic asked")).Text);
    }

    [Fact]
    public async Task A_lower_limit_that_deletes_nothing_gets_no_question()
    {
        await Fill("kept", "retention.ms=-1");

        var run = await Invocation.RunAtTerminal(
            "", Words("configs --alter --topic kept --add-config retention.ms=86400000"));

        Assert.Equal((ExitCode.Ok, ""), (run.ExitCode, run.Error));
    }

    [Fact]
    public async Task A_dry_run_changes_nothing_and_calls_its_count_for_compaction_a_bound()
    {
        await Fill("tried", "cleanup.policy=delete");

        var run = await Run("configs --alter --topic tried --add-config cleanup.policy=compact --dry-run");

        Assert.Contains("up to 3 records of tried-0. That is an upper bound", run.Text);
        Assert.Contains("cleanup.policy=delete", (await Run("configs --describe --topic tried")).Text);
    }

    private async Task Fill(string topic, string configs)
    {
        await Run($"topics --create --topic {topic} --partitions 1 --config {configs}");
        await Invocation.RunWith(
            "a:1\nb:2\nc:3\n"u8.ToArray(),
            Words($"produce --topic {topic} --property parse.key=true --property key.separator=:"));
    }

    private Task<Invocation> Run(string commandLine) => Invocation.Run(Words(commandLine));

    private string[] Words(string commandLine) =>
        $"{commandLine} --bootstrap-server {broker.Address}".Split(' ');
}
