using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Sim.Faults;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>
/// Lists the files of a stopped node, and harms one file of each kind, so that a new kind of file is covered
/// by itself. With three replicas no acknowledged record is lost, and with one each loss is reported, unless
/// it looks like an unfinished write.
/// </summary>
public sealed class EveryFileTests
{
    public static IEnumerable<object[]> Cases =>
        from harm in Enum.GetNames<NodeFileHarm>()
        from isPowerCut in (bool[])[false, true]
        from nodeCount in (int[])[1, 3]
        select new object[] { harm, isPowerCut, nodeCount };

    [LongTheory]
    [MemberData(nameof(Cases))]
    public void No_harm_loses_a_record_silently(string harm, bool isPowerCut, int nodeCount) =>
        HarmEachKind(Enum.Parse<NodeFileHarm>(harm), isPowerCut, nodeCount);

    [Theory]
    [Trait("Set", "Slow")]
    [InlineData(nameof(NodeFileHarm.Flip), true, 3)]
    [InlineData(nameof(NodeFileHarm.Delete), true, 1)]
    public void The_likeliest_harms_lose_no_record_silently(string harm, bool isPowerCut, int nodeCount) =>
        HarmEachKind(Enum.Parse<NodeFileHarm>(harm), isPowerCut, nodeCount);

    private static void HarmEachKind(NodeFileHarm harm, bool isPowerCut, int nodeCount)
    {
        var paths = NodeFile.AllOn(Stopped().Disk).GroupBy(static it => it.Kind)
            .Select(static kind => kind.Last().Path).ToList();
        Assert.Contains(SyncJournal.FileName, paths);
        Assert.Contains(OffsetCheckpoint.LogStartFile, paths);
        var (faults, random) = (new List<string>(), new Prng(1));
        foreach (var path in paths)
        {
            var cluster = Stopped();
            var (bench, file) = (cluster.Bench, new NodeFile(cluster.Disk, path));
            bench.World.Damage.Add(file.Disk, bench.World.Now);
            file.Harm(harm, cluster.OlderFiles.GetValueOrDefault(path, []), random);

            cluster.Start();

            // A node may refuse to start, if its own files no longer say who it is.
            var lost = cluster.Differences(bench.Ids.Skip(bench.Refusals!.Count));

            var looksUnfinished = isPowerCut && LooksUnfinished(file, harm);
            if (lost is [var first, ..] && (nodeCount > 1 || (!looksUnfinished && !IsReported(cluster))))
            {
                faults.Add($"{path}: {first}");
            }
        }
        Assert.True(faults is [], string.Join('\n', faults));

        BusyCluster Stopped()
        {
            var cluster = new BusyCluster(nodeCount);
            cluster.Stop(isPowerCut);
            return cluster;
        }
    }

    /// <summary>A power cut before a sync leaves an older journal, or a shorter last segment.</summary>
    private static bool LooksUnfinished(NodeFile file, NodeFileHarm harm) => harm switch
    {
        NodeFileHarm.Older => file.Path == SyncJournal.FileName,
        NodeFileHarm.Cut => file.Kind == $"{BusyCluster.Topic}-/{LogFileNames.SegmentSuffix}",
        _ => false,
    };

    private static bool IsReported(BusyCluster cluster) => cluster.Bench.Health().Problems is not [];
}
