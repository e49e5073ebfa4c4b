using System;
using System.IO;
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

        Array.ForEach(Pieces(), File.Delete);
        Assert.Equal(ExitCode.Failed, (await Invocation.Run("backup", "verify", "--from", Store)).ExitCode);
        Assert.NotEqual(0, (await Create()).GetProperty("copiedBytes").GetInt64());
        Assert.StartsWith("ok: ", (await Invocation.Run("backup", "verify", "--from", Store)).Text);
    }

    [Fact]
    public async Task A_full_backup_replaces_a_damaged_object()
    {
        await Produce("damaged", "one\n");
        await Create();
        var piece = Pieces()[0];
        await File.WriteAllBytesAsync(piece, new byte[new FileInfo(piece).Length]);
        Assert.Contains("damaged: ", (await Invocation.Run("backup", "verify", "--from", Store)).Text);

        await Create("--full");

        Assert.StartsWith("ok: ", (await Invocation.Run("backup", "verify", "--from", Store)).Text);
    }

    [Fact]
    public async Task Older_backups_go_with_the_objects_that_only_they_have()
    {
        await Produce("gone", "a secret\n");
        await Create();
        Assert.Contains(Pieces(), HasSecret);
        await Run("topics", "--delete", "--topic", "gone");
        await Produce("gone", "another topic\n");

        Assert.Equal(1, (await Create("--keep", "1")).GetProperty("deleted").GetArrayLength());

        Assert.DoesNotContain(Pieces(), HasSecret);
        Assert.Single((await Invocation.Run("backup", "list", "--from", Store)).Lines);
        Assert.StartsWith("ok: ", (await Invocation.Run("backup", "verify", "--from", Store)).Text);

        static bool HasSecret(string path) => File.ReadAllText(path).Contains("a secret");
    }

    [Fact]
    public async Task A_node_whose_restore_has_failed_does_not_start()
    {
        await Produce("unfinished", "one\n");
        await Create();
        Array.ForEach(Pieces(), File.Delete);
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
        await File.WriteAllTextAsync($"{Store}/backups/{newer.GetProperty("id")}.manifest", "testbed");

        var list = await Invocation.Run("backup", "list", "--from", Store);

        Assert.Equal(ExitCode.Failed, list.ExitCode);
        Assert.StartsWith($"{older.GetProperty("id")}", Assert.Single(list.Lines));
        Assert.Contains($"{newer.GetProperty("id")} is damaged", list.Error);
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

    private string[] Pieces() => Directory.GetFiles(Store, "*.log", SearchOption.AllDirectories);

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
