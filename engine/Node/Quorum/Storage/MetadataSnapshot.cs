using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Wire;

namespace Testbed.Node.Quorum;

/// <summary>
/// The content of a snapshot: the metadata and the voters at its end offset. <paramref name="Voters"/> is
/// null if the snapshot has no voter set.
/// </summary>
internal sealed record MetadataSnapshot(
    SnapshotId Id, IReadOnlyList<IMetadataRecord> Records, VoterSet? Voters)
{
    /// <summary>Whether the bytes are valid batches from a snapshot's header to its footer.</summary>
    public static bool IsWhole(byte[] bytes) => BatchesOf(bytes) is not null;

    /// <summary>Parses a snapshot; returns null if it is incomplete or corrupt.</summary>
    public static MetadataSnapshot? TryRead(SnapshotId id, byte[] bytes)
    {
        if (BatchesOf(bytes) is not { } batches)
        {
            return null;
        }
        var records = new List<IMetadataRecord>();
        foreach (var batch in batches)
        {
            if (BatchBytes.TryReadRecords(batch) is not { } some)
            {
                return null;
            }
            records.AddRange(some);
        }
        return new MetadataSnapshot(id, records, batches[0].Voters);
    }

    /// <summary>Serializes the header with the voters, then the records, then the footer (KIP-630).</summary>
    public byte[] Write(BatchMaker maker, Func<IMetadataRecord, short> versionOf)
    {
        var batches = new List<byte[]> { maker.SnapshotHeader(Voters) };
        batches.AddRange(Records.Chunk(maker.SnapshotRecords).Select(some => maker.Records(some, versionOf)));
        batches.Add(maker.SnapshotFooter());
        var end = Offset.Zero;
        foreach (var batch in batches)
        {
            end = StoredBatch.AssignOffset(batch, end, Id.Epoch).EndOffset;
        }
        var bytes = new List<byte>(batches.Sum(static batch => batch.Length));
        batches.ForEach(bytes.AddRange);
        return [.. bytes];
    }

    private static IReadOnlyList<LogBatch>? BatchesOf(byte[] bytes) =>
        BatchBytes.TryRead(bytes) is { Count: >= 2 } batches
            && BatchBytes.IsSnapshot(batches) ? batches : null;
}
