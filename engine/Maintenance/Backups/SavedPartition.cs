using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Maintenance.Backups;

/// <summary>The records of one partition that the store has.</summary>
internal sealed class SavedPartition(Uuid topicId, TopicPartition name)
{
    public Uuid TopicId => topicId;

    public TopicPartition Name => name;

    /// <summary>The log start offset. The first piece may begin below it.</summary>
    public long Start { get; set; }

    /// <summary>The offset below which all is copied.</summary>
    public long End { get; set; }

    /// <summary>The epoch of the leader whose log is known to begin with the pieces, or -1.</summary>
    public int LeaderEpoch { get; set; } = -1;

    /// <summary>The leader epoch of the last batch; -1 if there is none.</summary>
    public int LastEpoch { get; set; } = -1;

    /// <summary>The checksum of the last batch.</summary>
    public uint LastCrc { get; set; }

    /// <summary>
    /// Each tombstone that the pieces lack was still kept at this time. Null if an earlier run has copied the
    /// first piece, because the topic's settings since then are unknown.
    /// </summary>
    public long? FreshMs { get; set; }

    public List<SavedPiece> Pieces { get; } = [];

    public long SizeBytes => Pieces.Sum(static it => (long)it.SizeBytes);

    public IEnumerable<BackupObject> Objects => Pieces.Select(ObjectOf);

    public BackupObject ObjectOf(SavedPiece piece) => new(
        $"topics/{topicId}/{name.Partition}/{piece.Base:D20}-{piece.End}-{piece.Crc:x8}.log",
        piece.SizeBytes,
        piece.Crc);
}

/// <summary>Whole batches that follow each other, as in a segment's file.</summary>
internal sealed record SavedPiece(long Base, long End, int SizeBytes, uint Crc);
