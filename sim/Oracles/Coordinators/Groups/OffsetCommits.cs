using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// The offsets of one OffsetCommit or TxnOffsetCommit request, and which of them are valid.
/// </summary>
internal sealed class OffsetCommits(CoordinatorTerm term, bool isById)
{
    private readonly List<ErrorCode?> _flaws = [];    // in request order; null for a valid offset

    /// <summary>The valid offsets. The last duplicate wins.</summary>
    public SortedDictionary<TopicPartition, CommittedOffset> Valid { get; } = [];

    public static OffsetCommits Of(CoordinatorTerm term, OffsetCommitRequest request, short version)
    {
        var offsets = new OffsetCommits(term, isById: version >= 10);
        var expiresMs = request.RetentionTimeMs < 0 ? -1
            : (long)Int128.Min((Int128)term.WallMs + request.RetentionTimeMs, long.MaxValue);
        foreach (var topic in request.Topics)
        {
            foreach (var it in topic.Partitions)
            {
                var timeMs = it.CommitTimestamp < 0 ? term.WallMs : it.CommitTimestamp;
                var offset = new CommittedOffset(
                    it.CommittedOffset, it.CommittedLeaderEpoch, it.CommittedMetadata
                        ?? "", timeMs, topic.TopicId);
                offsets.Add(topic.Name, it.PartitionIndex, offset with { ExpiresMs = expiresMs });
            }
        }
        return offsets;
    }

    public static IEnumerable<ErrorCode> ErrorsOf(OffsetCommitResponse response) =>
        response.Topics.SelectMany(static topic => topic.Partitions, static (_, one) => one.ErrorCode);

    /// <summary>Returns the error of the valid offsets; null if there are none.</summary>
    public static ErrorCode? GroupError(IEnumerable<ErrorCode> errors) => errors
        .Except(
            [ErrorCode.UnknownTopicId, ErrorCode.UnknownTopicOrPartition, ErrorCode.OffsetMetadataTooLarge])
        .Cast<ErrorCode?>()
        .FirstOrDefault();

    public void Add(string name, int index, CommittedOffset offset)
    {
        var topic = isById ? term.Image.Topic(offset.TopicId) : term.Image.Topic(name);
        _flaws.Add(topic switch
        {
            null when isById => ErrorCode.UnknownTopicId,
            _ when topic is null || index >= topic.Partitions.Count => ErrorCode.UnknownTopicOrPartition,
            _ when offset.Metadata.Length > term.Setting("offset.metadata.max.bytes") =>
                ErrorCode.OffsetMetadataTooLarge,
            _ => null,
        });
        if (_flaws[^1] is null)
        {
            Valid[new TopicPartition(topic!.Name, index)] = offset with { TopicId = topic.Id };
        }
    }

    public void Check(IEnumerable<ErrorCode> told, ErrorCode ofGroup) =>
        term.SameItems(ModelGroup.Contract, "the errors", _flaws.Select(flaw => flaw ?? ofGroup), told);
}
