using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Operations.Sessions;

namespace Testbed.Operations.Cluster;

/// <summary>Says which records a change of settings would delete, for the console and the command.</summary>
/// <param name="Deletions">The partitions that would keep less.</param>
/// <param name="Text">Whole sentences; null if no record would go.</param>
internal sealed record DeletionWarning(List<PartitionDeletion> Deletions, string? Text)
{
    private const int NamedMax = 5;

    /// <summary>A frozen broker must not delay each change for long.</summary>
    private const long TimeoutMs = 5_000;

    /// <summary>Returns null if no broker can tell.</summary>
    public static async Task<DeletionWarning?> Ask(
        ClientSession session,
        ConfigResourceKind kind,
        string name,
        IReadOnlyList<AlterConfigOp> changes,
        CancellationToken cancel)
    {
        if (session.IsOfControllers || kind is not (ConfigResourceKind.Topic or ConfigResourceKind.Broker)
            || await session.Run(
                it => new DeletionPreviewer(it).Preview(kind, name, changes, TimeoutMs), cancel)
                is not { } deletions)
        {
            return null;
        }
        var sorted = deletions.OrderBy(static it => it.Topic, StringComparer.Ordinal)
            .ThenBy(static it => it.Partition).ToList();
        var text = string.Join(' ', Sentences(sorted, changes));
        return new(sorted, text is "" ? null : text);
    }

    private static IEnumerable<string> Sentences(
        List<PartitionDeletion> all, IReadOnlyList<AlterConfigOp> changes)
    {
        if (all.FindAll(static it => it.EndOffset > it.StartOffset) is [_, ..] deleted)
        {
            var count = Records(deleted.Sum(static it => it.EndOffset - it.StartOffset));
            var bound = deleted.Exists(static it => it.HasGaps) ? "up to " : "";
            yield return $"Retention will delete {bound}{count}: "
                + $"{List(deleted, static it => $"offsets {it.StartOffset} to {it.EndOffset - 1} of ")}.";
        }
        if (all.FindAll(static it => it.CompactedCountMax > 0) is [_, ..] compacted)
        {
            var count = Records(compacted.Sum(static it => it.CompactedCountMax));
            yield return $"Compaction can delete up to {count} of {List(compacted)}. That is an upper bound: "
                + "it deletes the records that a later one with the same key replaces, and old tombstones.";
        }
        if (all.FindAll(static it => it.StartOffset < 0) is [_, ..] unknown)
        {
            yield return $"Records of {List(unknown)} may be deleted, but no broker can tell which.";
        }
        if (changes.Any(static it => it.Name == "unclean.leader.election.enable"
            && "true".Equals(it.Value?.Trim(), StringComparison.OrdinalIgnoreCase)))
        {
            yield return "A replica that lacks records may become the leader. They are then deleted.";
        }
    }

    private static string Records(long count) => count == 1 ? "1 record" : $"{count:N0} records";

    private static string List(
        List<PartitionDeletion> partitions, Func<PartitionDeletion, string>? prefix = null)
    {
        var named = partitions.Where(static it => it.Topic is not "").Take(NamedMax)
            .Select(it => $"{prefix?.Invoke(it)}{it.Topic}-{it.Partition}").ToList();
        var restCount = partitions.Count - named.Count;
        string[] rest =
            restCount == 0 ? [] : [$"{restCount:N0} other partition{(restCount == 1 ? "" : "s")}"];
        return string.Join(", ", [.. named, .. rest]);
    }
}
