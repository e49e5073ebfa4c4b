using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Log;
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
    private const string Flip = "flip a bit";
    private const string Cut = "cut";
    private const string Zero = "zero";
    private const string Delete = "delete";
    private const string Older = "put an older version back";

    public static IEnumerable<object[]> Cases =>
        from harm in (string[])[Flip, Cut, Zero, Delete, Older]
        from isPowerCut in (bool[])[false, true]
        from nodeCount in (int[])[1, 3]
        select new object[] { harm, isPowerCut, nodeCount };

    [LongTheory]
    [MemberData(nameof(Cases))]
    public void No_harm_loses_a_record_silently(string harm, bool isPowerCut, int nodeCount) =>
        HarmEachKind(harm, isPowerCut, nodeCount);

    [Theory]
    [Trait("Set", "Slow")]
    [InlineData(Flip, true, 3)]
    [InlineData(Delete, true, 1)]
    public void The_likeliest_harms_lose_no_record_silently(string harm, bool isPowerCut, int nodeCount) =>
        HarmEachKind(harm, isPowerCut, nodeCount);

    private static void HarmEachKind(string harm, bool isPowerCut, int nodeCount)
    {
        var paths = Stopped().Disk.FilePaths().GroupBy(KindOf).Select(static kind => kind.Last()).ToList();
        Assert.Contains(SyncJournal.FileName, paths);
        Assert.Contains(OffsetCheckpoint.LogStartFile, paths);
        var faults = new List<string>();
        foreach (var path in paths)
        {
            var cluster = Stopped();
            var bytes = cluster.Disk.Contents(path)!;
            cluster.Harm(path, Harmed(bytes, harm, cluster.OlderFiles.GetValueOrDefault(path, bytes)));

            cluster.Start();

            // A node may refuse to start, if its own files no longer say who it is.
            var bench = cluster.Bench;
            var lost = cluster.Differences(bench.Ids.Skip(bench.Refusals!.Count));
            var looksUnfinished = isPowerCut && LooksUnfinished(path, harm);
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

    /// <summary>A power cut may leave a topic's last segment, or the journal, like that.</summary>
    private static bool LooksUnfinished(string path, string harm) => path == SyncJournal.FileName
        ? harm == Older
        : KindOf(path) == $"{BusyCluster.Topic}-/{LogFileNames.SegmentSuffix}" && harm != Flip;

    private static bool IsReported(BusyCluster cluster) => cluster.Health().Problems is not [];

    /// <summary>Names that differ only in their numbers are of one kind.</summary>
    private static string KindOf(string path) => string.Concat(path.Where(static it => !char.IsDigit(it)));

    /// <summary>The flip turns the last digit of a text's first entry into another digit.</summary>
    private static byte[]? Harmed(byte[] bytes, string harm, byte[] older)
    {
        if (harm == Flip && bytes.Length > 0)
        {
            var entry = bytes.AsSpan().IndexOf("\nt 0 "u8);
            bytes[entry < 0 ? bytes.Length / 2 : entry + "\nt 0 "u8.Length] ^= 1;
        }
        return harm switch
        {
            Cut => bytes[..(bytes.Length / 2)],
            Zero => new byte[bytes.Length],
            Delete => null,
            Older => older,
            _ => bytes,
        };
    }
}
