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

/// <summary>`testbed backup` on one broker. `ProcedureTests` restores a backup of several.</summary>
public sealed class BackupTests(OwnBroker broker) : IClassFixture<OwnBroker>, IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private string Store => _folder.PathOf("my backups");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_later_backup_copies_only_new_records_and_those_that_the_store_has_lost()
    {
        await Produce("later", "one\n");
        await Create();
        Assert.Equal(0, (await Create()).GetProperty("copiedBytes").GetInt64());

        Directory.Delete($"{Store}/packs", recursive: true);
        Assert.Equal(ExitCode.Failed, (await Invocation.Run("backup", "verify", "--from", Store)).ExitCode);
        Assert.NotEqual(0, (await Create()).GetProperty("copiedBytes").GetInt64());
        Assert.StartsWith("ok: ", (await Invocation.Run("backup", "verify", "--from", Store)).Text);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_next_backup_replaces_a_damaged_object_and_keeps_the_last_whole_backup(bool isFull)
    {
        await Produce($"damaged-{isFull}", "first\n");
        var whole = await Create();
        await Produce($"damaged-later-{isFull}", $"second record {isFull}\n");
        await Create();
        Damage($"second record {isFull}");
        Assert.Contains("damaged: ", (await Invocation.Run("backup", "verify", "--from", Store)).Text);

        await Create("--keep", "2", $"--full={isFull}");

        Assert.StartsWith("ok: ", (await Invocation.Run("backup", "verify", "--from", Store)).Text);
        var list = (await Invocation.Run("backup", "list", "--from", Store)).Lines;
        Assert.Equal(["whole", "damaged", "whole"], list.Select(static it => it.Split(' ')[^1]));
        Assert.StartsWith($"{whole.GetProperty("id")}", list[0]);
    }

    [Theory]
    [InlineData("--exclude-topic", "scratch")]
    [InlineData("--empty-partition", "spoilt-0")]
    public async Task A_restore_does_without_a_damaged_partition_as_its_refusal_says(string flag, string name)
    {
        var topic = name.Split('-')[0];
        await Produce($"beside-{topic}", $"sound beside {topic}\n");
        await Produce(topic, $"rotten {topic}\n");
        await Create();
        Damage($"rotten {topic}");

        var refusal = await Restore("refused");
        var restore = await Restore("data", flag, name);

        Assert.Contains($"{flag} {name}", refusal.Error);
        Assert.True(restore.ExitCode == ExitCode.Ok, $"{restore}");
        Assert.Single(FilesWith($"sound beside {topic}", _folder.PathOf("data")));
        Assert.Equal(flag == "--empty-partition", Directory.Exists(_folder.PathOf($"data/{topic}-0")));
    }

    [Fact]
    public async Task A_backup_of_some_topics_displaces_no_other_and_is_not_restored_by_default()
    {
        await Produce("wanted", "a wanted record\n");
        await Produce("unwanted", "an unwanted record\n");
        await Create();

        var some = await Create("--topic", "wanted", "--keep", "1");

        Assert.Equal(0, some.GetProperty("deleted").GetArrayLength());
        Assert.Contains("Name one with --backup", (await Restore("refused")).Error);
        await Restore("data", "--backup", $"{some.GetProperty("id")}");
        Assert.Single(FilesWith("a wanted record", _folder.PathOf("data")));
        Assert.False(Directory.Exists(_folder.PathOf("data/unwanted-0")));
    }

    [Fact]
    public async Task A_misspelt_topic_fails_a_backup_that_has_the_others()
    {
        await Produce("spelt", "a record beside a typo\n");

        var run = await Invocation.Run(
            "backup", "create", "--to", Store, "--topic", "spelt,splet",
            "--bootstrap-server", broker.Address);

        Assert.Equal(ExitCode.Failed, run.ExitCode);
        Assert.StartsWith("made incomplete backup", run.Text);
        Assert.Contains("lacks splet", run.Error);
        Assert.Single(FilesWith("a record beside a typo", Store));
    }

    [Fact]
    public async Task Two_jobs_at_once_take_turns_and_leave_one_whole_backup()
    {
        await Produce("turns", "one\n");
        await Create();

        await Task.WhenAll(Create("--keep", "1", "--full"), Create("--keep", "1"));

        await Create("--keep", "1");
        var list = await Invocation.Run("backup", "list", "--from", Store);
        Assert.EndsWith("whole", Assert.Single(list.Lines));
        Assert.StartsWith("ok: ", (await Invocation.Run("backup", "verify", "--from", Store)).Text);
    }

    [Fact]
    public async Task A_store_without_its_catalog_keeps_its_backups_and_foreign_files()
    {
        await Produce("catalogued", "one\n");
        await Create();
        Directory.Delete($"{Store}/catalogs", recursive: true);
        await File.WriteAllTextAsync($"{Store}/packs/notes.txt", "mine");

        await Create("--keep", "2");

        Assert.Equal(2, (await Invocation.Run("backup", "list", "--from", Store)).Lines.Length);
        Assert.True(File.Exists($"{Store}/packs/notes.txt"));
    }

    [Fact]
    public async Task Older_backups_go_with_the_objects_that_only_they_have()
    {
        await Produce("gone", "a secret\n");
        await Produce("beside-gone", "shares its object\n");
        await Create();
        Assert.Single(FilesWith("a secret", Store));
        await Run("topics", "--delete", "--topic", "gone");
        await Produce("gone", "another topic\n");

        Assert.Equal(1, (await Create("--keep", "1")).GetProperty("deleted").GetArrayLength());

        Assert.Empty(FilesWith("a secret", Store));
        Assert.Single((await Invocation.Run("backup", "list", "--from", Store)).Lines);
        Assert.StartsWith("ok: ", (await Invocation.Run("backup", "verify", "--from", Store)).Text);
    }

    [Fact]
    public async Task A_node_whose_restore_has_failed_does_not_start()
    {
        await Produce("unfinished", "never restored\n");
        await Create();
        Damage("never restored");
        string[] node =
        [
            "--override", $"log.dirs={_folder.PathOf("data")}",
            "--override", "listeners=PLAINTEXT://127.0.0.1:0",
        ];

        var format = await Invocation.Run(["format", "--from-backup", Store, "--brokers", "1", .. node]);

        Assert.Contains("is missing or damaged", format.Error);
        Assert.Contains("was interrupted", (await Deadline.Of(Invocation.Run(["start", .. node]))).Error);

        await Create();
        format = await Invocation.Run(["format", "--from-backup", Store, "--brokers", "1", .. node]);
        Assert.Contains("the restore of another backup. Empty it first", format.Error);
    }

    [Fact]
    public async Task A_restore_is_refused_where_it_would_give_a_cluster_without_its_topics()
    {
        await Produce("founding", "one\n");
        await Create();
        string[] restore = ["format", "--from-backup", Store, "--brokers", "1"];
        string[] dynamic =
        [
            "--override", "controller.quorum.bootstrap.servers=localhost:1,localhost:2",
            "--override", "listeners=PLAINTEXT://localhost:3,CONTROLLER://localhost:1",
            "--override", "controller.listener.names=CONTROLLER",
            "--override", "process.roles=broker,controller",
        ];
        var id = (await Invocation.Run([.. restore, .. Node("first")])).Text.Split(' ', ':')[5];

        var without = await Invocation.Run(["format", "--cluster-id", id, .. Node("second")]);
        var voterless = await Invocation.Run([.. restore, .. Node("third"), .. dynamic]);

        Assert.Contains("is the id of a restored cluster", without.Error);
        Assert.Contains("--initial-controllers", voterless.Error);

        string[] Node(string name) =>
        [
            "--override", $"log.dirs={_folder.PathOf(name)}",
            "--override", "listeners=PLAINTEXT://127.0.0.1:0",
        ];
    }

    [Fact]
    public async Task A_damaged_backup_does_not_hide_the_others()
    {
        var (older, newer) = (await Create(), await Create());
        await File.WriteAllTextAsync(
            Directory.GetFiles($"{Store}/manifests", $"*{newer.GetProperty("id")}").Single(), "testbed");

        var list = await Invocation.Run("backup", "list", "--from", Store);

        Assert.Equal(ExitCode.Failed, list.ExitCode);
        Assert.StartsWith($"{older.GetProperty("id")}", Assert.Single(list.Lines));
        Assert.Contains($"{newer.GetProperty("id")} is damaged", list.Error);
        await Invocation.Run("backup", "delete", "--from", Store, "--backup", $"{newer.GetProperty("id")}");
        Assert.Equal(ExitCode.Ok, (await Invocation.Run("backup", "list", "--from", Store)).ExitCode);
        Assert.StartsWith("ok: ", (await Invocation.Run("backup", "verify", "--from", Store)).Text);
    }

    [Fact]
    public async Task A_store_that_is_a_file_or_a_flag_is_refused()
    {
        await File.WriteAllTextAsync(Store, "");
        string[] create = ["backup", "create", "--bootstrap-server", broker.Address, "--to"];

        Assert.Contains("cannot be created", (await Invocation.Run([.. create, Store])).Error);
        Assert.Contains("--to has no value", (await Invocation.Run([.. create, "--full"])).Error);
        Assert.Contains("name a folder", (await Invocation.Run([.. create, "--misspelt"])).Error);
    }

    private static string[] FilesWith(string text, string folder) => Array.FindAll(
        Directory.GetFiles(folder, "*", SearchOption.AllDirectories),
        path => File.ReadAllText(path).Contains(text));

    private void Damage(string text)
    {
        var path = Assert.Single(FilesWith(text, Store));
        var bytes = File.ReadAllBytes(path);
        bytes[bytes.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text))] ^= 1;
        File.WriteAllBytes(path, bytes);
    }

    private Task<Invocation> Restore(string directory, params string[] flags) => Invocation.Run(
    [
        "format", "--from-backup", Store, "--brokers", "1", .. flags,
        "--override", $"log.dirs={_folder.PathOf(directory)}",
        "--override", "listeners=PLAINTEXT://127.0.0.1:0",
    ]);

    private async Task<JsonElement> Create(params string[] flags) =>
        JsonElement.Parse(await Run(["backup", "create", "--to", Store, "--json", .. flags]));

    private async Task Produce(string topic, string lines)
    {
        await Run("topics", "--create", "--topic", topic);
        var run = await Invocation.RunWith(
            Encoding.UTF8.GetBytes(lines), "produce", "--topic", topic, "--bootstrap-server", broker.Address);
        Assert.True(run.ExitCode == ExitCode.Ok, $"{run}");
    }

    private async Task<string> Run(params string[] words)
    {
        var run = await Invocation.Run([.. words, "--bootstrap-server", broker.Address]);
        Assert.True(run.ExitCode == ExitCode.Ok, $"{run}");
        return run.Text;
    }
}
