using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Three real nodes with tiers on a real S3 server return to a backup, as the manual says.</summary>
public sealed class S3BackupTests(S3Server store) : IClassFixture<S3Server>
{
    private const string Topic = "orders";
    private const int PartitionCount = 6;

    private string[] Settings =>
    [
        .. store.SettingsOf("test").Select(it => $"{it.Key}={it.Value}"),
        "remote.log.manager.task.interval.ms=300",
    ];

    [FactWith(Need.Long | Need.S3 | Need.Kcat)]
    public async Task After_the_return_to_a_backup_each_record_from_before_and_after_is_read_once()
    {
        await using var cluster = await ClusterProcesses.Start(new StoreNetwork(), Settings);
        using var folder = new TemporaryFolder();
        var topic = new ReplicatedTopic(cluster, Topic, PartitionCount);
        await topic.Create("remote.storage.enable=true", "local.retention.ms=500", "min.insync.replicas=2");
        var expected = await Write(cluster, "before");
        await AwaitUploads(cluster);
        await WhileStopped(cluster, node => RunScript("backup.sh", node.Directory, ArchiveOf(node)));
        await Write(cluster, "undone");
        await AwaitUploads(cluster);

        await WhileStopped(cluster, node =>
        {
            Directory.Move(node.Directory, $"{node.Directory}.old");
            return RunScript("restore.sh", ArchiveOf(node), node.Directory);
        });

        expected.AddRange(await Write(cluster, "undecided"));
        await Deadline.Until(() => Run(cluster, "health"), it => it.Contains("store continue --as original"));
        Assert.Equal(expected.Order(), await ReadValues(cluster));
        Assert.Contains("as the original", await Run(cluster, "store", "continue", "--as", "original"));
        expected.AddRange(await Write(cluster, "after"));
        await AwaitUploads(cluster);
        Assert.Equal(expected.Order(), await ReadValues(cluster));
        (await ClientProgram.Run(cluster.TestbedCommand("health", "--wait", "60"))).Succeeded();

        string ArchiveOf(BrokerProcess node) => folder.PathOf($"{node.Host}-{node.Port}.tar.gz");
    }

    private static async Task<string> Run(ClusterProcesses cluster, params string[] arguments) =>
        (await ClientProgram.Run(cluster.TestbedCommand(arguments))).Text;

    private static async Task RunScript(string name, params string[] arguments)
    {
        var script = Path.Join(RepositoryFolder.Root, "runner", "Deploy", "procedures", name);
        using var folder = new TemporaryFolder();
        TestbedProgram.WriteLauncher(folder.Path);
        var command = CommandLine.Of("env", [$"TESTBED={folder.PathOf("testbed")}", script, .. arguments]);
        (await ClientProgram.Run(command)).Succeeded();
    }

    private static async Task WhileStopped(ClusterProcesses cluster, Func<BrokerProcess, Task> work)
    {
        await Task.WhenAll(cluster.Nodes.Select(static node => node.Stop()));
        foreach (var node in cluster.Nodes)
        {
            await work(node);
        }
        await Task.WhenAll(cluster.Nodes.Select(static node => node.Restart()));
    }

    /// <summary>The keys spread the records over all partitions.</summary>
    private static async Task<List<string>> Write(ClusterProcesses cluster, string word)
    {
        var values = Enumerable.Range(0, 1_000).Select(number => $"{word}-{number}").ToList();
        using var folder = new TemporaryFolder();
        await File.WriteAllLinesAsync(folder.PathOf("lines"), values.Select(static it => $"{it}:{it}"));
        var command = cluster.KcatCommand(
            "-P", "-t", Topic, "-K:", "-Xenable.idempotence=true", "-l", folder.PathOf("lines"));
        (await ClientProgram.Run(command)).Succeeded();
        return values;
    }

    private static async Task AwaitUploads(ClusterProcesses cluster) => await Deadline.Until(
        async () => (Local: await Offsets(cluster, "earliest-local"), End: await Offsets(cluster, "latest")),
        static it => it.Local == it.End && it.End.Trim().Split('\n').Length == PartitionCount);

    private static Task<string> Offsets(ClusterProcesses cluster, string time) =>
        Run(cluster, "offsets", "--topic", Topic, "--time", time);

    private static async Task<IEnumerable<string>> ReadValues(ClusterProcesses cluster) =>
        (await ClientProgram.Run(cluster.KcatCommand("-C", "-t", Topic, "-o", "beginning", "-e", "-q")))
            .Succeeded().Lines.Order();
}
