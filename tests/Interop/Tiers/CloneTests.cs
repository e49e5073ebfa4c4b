using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Clones three real nodes with a dynamic quorum and tiers, as the manual says.</summary>
public sealed class CloneTests
{
    private const string Topic = "orders";
    private const string CloneId = "Y2xvbmVkLWNsdXN0ZXItMQ";

    [FactWith(Need.Long | Need.Kcat)]
    public async Task A_relocated_clone_and_its_busy_original_both_work()
    {
        using var folder = new TemporaryFolder();
        var store = Directory.CreateDirectory(folder.PathOf("store")).FullName;
        string[] settings =
            [$"remote.log.storage.url=file://{store}", "remote.log.manager.task.interval.ms=300"];
        await using var original = await ClusterProcesses.Start(new LoopbackNetwork(), settings);
        await Succeed(original.TestbedCommand("features", "upgrade", "--feature", "kraft.version=1"));

        // Only closed segments are uploaded, and retention closes none while records keep coming.
        await new ReplicatedTopic(original, Topic, 3).Create(
            "remote.storage.enable=true",
            "segment.ms=2000",
            "local.retention.ms=500",
            "min.insync.replicas=2");
        await using var records = new SteadyRecords(original, Topic, perSecond: 1_000);
        await Deadline.Until(
            () => Succeed(original.TestbedCommand("offsets", "--topic", Topic, "--time", "earliest-local")),
            static text => !text.Contains(":0\n"));
        var copiedCount = await TakeSnapshots(original, records, folder);

        var network = new LoopbackNetwork();
        string[] SettingsOf(int node) => [.. settings, $"log.dirs={folder.PathOf($"clone{node}")}"];
        for (var node = 1; node <= ClusterProcesses.NodeCount; node++)
        {
            var overrides = ClusterProcesses.Place(network, node, CloneId).Concat(SettingsOf(node))
                .SelectMany(static it => new[] { "--override", it });
            await Succeed(TestbedProgram.Run(["relocate", "--as", "copy", .. overrides]));
        }
        await using var clone = await ClusterProcesses.Start(network, CloneId, SettingsOf);

        // Unlike a volume snapshot, a copy of a running node's files may be incomplete. The brokers say so.
        await Succeed(clone.TestbedCommand("health", "--wait", "60", "--ignore", "possible-loss"));

        var cloned = await Numbers(clone);
        Assert.Equal(cloned.Distinct(), cloned);
        Assert.Equal(Enumerable.Range(0, copiedCount), cloned.Take(copiedCount));
        await Succeed(clone.TestbedCommand("topics", "--delete", "--topic", Topic));
        await records.Flow();
        await records.Finish();
        Assert.Equal(Enumerable.Range(0, records.WrittenCount), await Numbers(original));
        await Succeed(original.TestbedCommand("health", "--wait", "60"));
        Assert.Equal(2, Directory.GetDirectories(store).Length);
    }

    /// <summary>Returns how many records the snapshots have at least.</summary>
    private static async Task<int> TakeSnapshots(
        ClusterProcesses cluster, SteadyRecords records, TemporaryFolder folder)
    {
        var count = records.WrittenCount;
        await records.Flow();
        await records.CatchUp();
        cluster.Nodes.ToList().ForEach(static node => node.Hold());
        for (var node = 1; node <= ClusterProcesses.NodeCount; node++)
        {
            var target = folder.PathOf($"clone{node}");
            await Succeed(CommandLine.Of("cp", ["-a", cluster.Node(node).Directory, target]));
        }
        cluster.Nodes.ToList().ForEach(static node => node.Release());
        return count;
    }

    private static async Task<int[]> Numbers(ClusterProcesses cluster)
    {
        var read = await ClientProgram.Run(cluster.KcatCommand("-C", "-t", Topic, "-o", "0", "-e", "-q"));
        return [.. read.Succeeded().Lines.Select(static it => int.Parse(it, provider: null)).Order()];
    }

    private static async Task<string> Succeed(CommandLine command) =>
        (await ClientProgram.Run(command)).Succeeded().Text;
}
