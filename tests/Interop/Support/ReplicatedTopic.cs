using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.Linq;
using System.Text.Json;
using System.Threading.Tasks;

namespace Testbed.Tests.Interop;

/// <summary>A topic with a replica on every node, as clients are told about it.</summary>
internal sealed class ReplicatedTopic(ClusterProcesses cluster, string name, int partitionCount)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    /// <summary>Makes it, and waits until it is in sync.</summary>
    /// <param name="settings">As name=value.</param>
    public async Task Create(params string[] settings)
    {
        // A broker forwards the request again if the controller is slow, and the topic then exists already.
        var command = cluster.TestbedCommand(
        [
            "topics", "--create", "--if-not-exists", "--topic", name, "--partitions", Text(partitionCount),
            "--replication-factor", Text(ClusterProcesses.NodeCount),
            .. settings.SelectMany(static one => new[] { "--config", one }),
        ]);
        (await ClientProgram.Run(command)).Succeeded(cluster.Node(1));
        await IsInSync();
    }

    /// <summary>The node that leads a partition, once one does.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="witness">The node that is asked: not one that may have missed something.</param>
    public async Task<int> LeaderOf(int partition, int witness)
    {
        var leader = -1;
        await Becomes(witness, "has a leader", partitions =>
        {
            leader = Leader(partitions[partition]);
            return leader > 0;
        });
        return leader;
    }

    /// <summary>Waits until other nodes lead everything.</summary>
    public Task HasOtherLeadersThan(int node, int witness) =>
        Becomes(witness, $"is not led by {node}", partitions => partitions.EnumerateArray().Select(Leader)
            .All(leader => leader > 0 && leader != node));

    /// <summary>Waits until every node tells that all replicas of all partitions are in sync.</summary>
    public async Task IsInSync()
    {
        for (var node = 1; node <= ClusterProcesses.NodeCount; node++)
        {
            await Becomes(node, "is in sync", static partitions => partitions.EnumerateArray()
                .All(static one => one.GetProperty("isrs").GetArrayLength() == ClusterProcesses.NodeCount));
        }
    }

    /// <summary>Reads the whole topic with a new consumer.</summary>
    public async Task<IReadOnlyList<NumberedRecord>> Read()
    {
        var run = await ClientProgram.Run(cluster.KcatCommand(
            "-C", "-t", name, "-o", "beginning", "-e", "-q", "-f", NumberedRecord.Format));
        return NumberedRecord.ParseAll(run.Succeeded().Lines);
    }

    private async Task Becomes(int witness, string what, Func<JsonElement, bool> isSo)
    {
        var since = Stopwatch.StartNew();
        var told = "";
        while (since.Elapsed < Limit)
        {
            var run = await ClientProgram.Run(
                cluster.KcatCommandTo(cluster.Node(witness).Bootstrap, "-L", "-J", "-t", name));
            told = run.Text;
            if (run.ExitCode == 0
                && PartitionsIn(told) is var partitions
                && partitions.GetArrayLength() == partitionCount
                && isSo(partitions))
            {
                return;
            }
        }
        throw new ClientFailedException($"no time at which {name} {what}: {told}{cluster.Log}");
    }

    private static int Leader(JsonElement partition) => partition.GetProperty("leader").GetInt32();

    private static JsonElement PartitionsIn(string text)
    {
        using var document = JsonDocument.Parse(text);
        return document.RootElement.GetProperty("topics")[0].GetProperty("partitions").Clone();
    }

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}
