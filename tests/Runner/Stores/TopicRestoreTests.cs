using System;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Operations;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner;

/// <summary>`testbed backup restore` on one broker. `ProcedureTests` has one with transactions.</summary>
public sealed class TopicRestoreTests(OwnBroker broker) : IClassFixture<OwnBroker>, IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_deleted_topic_returns_from_the_last_backup_that_has_it_with_its_groups()
    {
        await Produce("deleted", "a", "b", "c");
        await Succeed("configs --alter --topic deleted --add-config retention.ms=123456789");
        await Succeed("groups --reset-offsets --group readers --topic deleted --to-offset 2 --execute");
        await Succeed("share-groups --reset-offsets --group workers --topic deleted --to-latest --execute");
        var (id, records) = (await Create(), await Records("deleted"));
        await Succeed("topics --delete --topic deleted");
        await Create();

        var run = await Succeed(Restore("deleted --all-groups"));

        Assert.StartsWith($"restored topic deleted from backup {id}", run.Text);
        Assert.Equal(records, await Records("deleted"));
        var configs = (await Succeed("configs --describe --topic deleted")).Lines.Skip(1);
        Assert.StartsWith("retention.ms=123456789 ", Assert.Single(configs).Trim());
        Assert.Matches(@"deleted +0 +2 +3 +1", (await Succeed("groups --describe --group readers")).Text);
        Assert.Matches(@"deleted +0 +3 ", (await Succeed("share-groups --describe --group workers")).Text);
    }

    [Fact]
    public async Task A_topic_that_was_created_anew_is_not_taken_for_the_deleted_one()
    {
        await Produce("anew", "wanted");
        var id = await Create();
        await Succeed("topics --delete --topic anew");
        await Produce("anew", "later");
        await Create();

        var unnamed = await Run(Restore("anew --to-topic former"));
        var existing = await Run(Restore($"anew --backup {id}"));
        await Succeed(Restore($"anew --backup {id} --to-topic former"));

        Assert.Contains($"The last backups of its versions: {id} (", unnamed.Error);
        Assert.Contains("topic 'anew' exists", existing.Error);
        Assert.Contains("wanted", await Records("former"));
    }

    [Theory]
    [InlineData("misspelt", "no backup has a topic 'misspelt'")]
    [InlineData("{0} --to-topic never --group nobody", "no offset of group 'nobody'")]
    [InlineData("{0} --to-topic never --config retention.ms=soon", "retention.ms")]
    [InlineData("{0} --to-topic never --replication-factor 2", "INVALID_REPLICATION_FACTOR")]
    [InlineData("{0} --to-topic __transaction_state", "only the brokers write to")]
    public async Task A_mistake_is_refused_before_the_topic_is_created(string flags, string words)
    {
        var topic = $"refused-{Guid.NewGuid():N}";
        await Produce(topic, "one");
        await Create();

        var run = await Run(Restore(flags.Replace("{0}", topic)));

        Assert.Equal(ExitCode.Failed, run.ExitCode);
        Assert.Contains(words, run.Error);
        Assert.DoesNotContain("never", (await Succeed("topics --list")).Lines);
    }

    [Fact]
    public async Task Damaged_records_are_left_out_only_on_request()
    {
        await Produce("rotten", "a sound record");
        await Create();
        await Succeed("produce --topic rotten", "a rotten record");
        await Create();
        var path = Directory.GetFiles(_folder.PathOf("packs"))
            .Single(static it => File.ReadAllText(it).Contains("a rotten record"));
        File.Delete(path);

        var refused = await Run(Restore("rotten --to-topic rest"));
        var run = await Succeed(Restore("rotten --to-topic rest --skip-damaged"));

        Assert.Contains("add --skip-damaged", refused.Error);
        Assert.Contains("rest-0 lacks records between the offsets 1 and 1", run.Error);
        Assert.Contains("a sound record", await Records("rest"));
        Assert.Equal("rest:0:2\n", (await Succeed("offsets --topic rest")).Text);
    }

    [Fact]
    public async Task An_unfinished_restore_is_shown_and_continues_only_from_its_own_backup()
    {
        var id = await BeginRestore("resumed", "half");
        await Succeed("produce --topic resumed", "two");
        var later = await Create("--exclude-topic half");
        var health = await Succeed("health");

        var other = await Run(Restore($"resumed --to-topic half --backup {later}"));
        var continued = await Succeed(Restore("resumed --to-topic half"));

        Assert.Contains("warning: the restore of topic half is running, or was interrupted", health.Text);
        Assert.Contains("an unfinished restore from another source", other.Error);
        Assert.Contains($"from backup {id}", continued.Text);
        Assert.Equal("one\n", (await Succeed("consume --topic half --from-beginning --exit-at-end")).Text);
    }

    /// <summary>The job waits for a minute before it gives a partition up.</summary>
    [LongFact]
    public async Task A_backup_beside_an_unfinished_restore_displaces_no_whole_one()
    {
        var id = await BeginRestore("displaced", "partial");

        var run = await Run($"backup create --to {_folder.Path} --keep 1");

        await Succeed("topics --delete --topic partial");
        Assert.Equal(ExitCode.Failed, run.ExitCode);
        Assert.Contains("lacks partial-0: its restore is unfinished", run.Error);
        Assert.Contains(id, (await Invocation.Run("backup", "list", "--from", _folder.Path)).Text);
    }

    [Fact]
    public async Task A_topic_keeps_its_settings_on_brokers_with_other_defaults()
    {
        await Produce("moved", "one");
        await Create();
        string[] defaults = ["log.retention.ms=60000", "log.segment.bytes=2000000"];
        var other = new OwnBroker(defaults);
        try
        {
            await other.InitializeAsync();
            var run = await Invocation.Run(
                [.. Restore("moved").Split(' '), "--bootstrap-server", other.Address]);
            var configs = await Invocation.Run(
                "configs", "--describe", "--topic", "moved", "--bootstrap-server", other.Address);
            var format = await Invocation.Run(
                "format", "--from-backup", _folder.Path, "--brokers", "1", "--override", defaults[0],
                "--override", $"log.dirs={_folder.PathOf("data")}");

            Assert.Contains("kept retention.ms=604800000", run.Text);
            Assert.Equal(
                ["retention.ms=604800000", "segment.bytes=1073741824"],
                configs.Lines.Skip(1).Select(static it => it.Trim().Split(' ')[0]).Order());
            Assert.Matches(@"change retention.ms of \d+ topics from 604800000 to 60000", format.Error);
        }
        finally
        {
            await other.DisposeAsync();
        }
    }

    [Fact]
    public async Task Health_shows_the_last_backup_that_has_all_topics()
    {
        await Produce("shown", "one");
        var id = await Create();
        await Succeed($"backup create --to {_folder.Path} --topic shown");

        var json = JsonElement.Parse((await Succeed("health --json")).Text);

        Assert.Equal(id, json.GetProperty("lastBackup").GetProperty("id").GetString());
        Assert.StartsWith($"last whole backup: {id}, ", (await Succeed("health")).Lines[^1]);
    }

    private string Restore(string flags) => $"backup restore --from {_folder.Path} --topic {flags}";

    /// <summary>Returns the backup. Its group has become a share group, and so refuses its offsets.</summary>
    private async Task<string> BeginRestore(string topic, string name)
    {
        await Produce(topic, "one");
        await Succeed($"groups --reset-offsets --group {topic} --topic {topic} --to-latest --execute");
        var id = await Create();
        await Succeed($"groups --delete --group {topic}");
        await Succeed($"share-groups --reset-offsets --group {topic} --topic {topic} --to-latest --execute");
        var stopped = await Run(Restore($"{topic} --to-topic {name} --group {topic}"));
        Assert.Contains($"from backup {id} is unfinished", stopped.Error);
        return id;
    }

    private async Task<string> Create(string flags = "")
    {
        var run = await Succeed($"backup create --to {_folder.Path} --json {flags}".TrimEnd());
        return $"{JsonElement.Parse(run.Text).GetProperty("id")}";
    }

    private async Task<string> Records(string topic) =>
        (await Succeed($"consume --topic {topic} --from-beginning --exit-at-end --json")).Text;

    private async Task Produce(string topic, params string[] lines)
    {
        await Succeed($"topics --create --topic {topic}");
        await Succeed($"produce --topic {topic}", string.Join('\n', lines));
    }

    private Task<Invocation> Run(string words, string input = "") => Invocation.RunWith(
        Encoding.UTF8.GetBytes(input), [.. words.Split(' '), "--bootstrap-server", broker.Address]);

    private async Task<Invocation> Succeed(string words, string input = "")
    {
        var run = await Run(words, input);
        Assert.True(run.ExitCode == ExitCode.Ok, $"{run}");
        return run;
    }
}
