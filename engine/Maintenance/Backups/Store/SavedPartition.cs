using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Maintenance.Backups;

/// <summary>The records of one partition that the store has.</summary>
internal sealed class SavedPartition(Uuid topicId, TopicPartition name)
{
    /// <summary>A <see cref="Problem"/>. Saving such a topic would let its part displace the whole.</summary>
    public const string Unfinished = "its restore is unfinished; continue that, or delete the topic";

    public Uuid TopicId => topicId;

    public TopicPartition Name => name;

    /// <summary>The log start offset. The first batch may begin below it.</summary>
    public long Start { get; set; }

    /// <summary>The offset below which all is copied.</summary>
    public long End { get; set; }

    public bool IsCompacted { get; set; }

    /// <summary>The reason why the backup lacks this partition, or null.</summary>
    public string? Problem { get; set; }

    /// <summary>The epoch of the leader whose log is known to begin with the pieces, or -1.</summary>
    public int LeaderEpoch { get; set; } = -1;

    /// <summary>The leader epoch of the last batch; -1 if it is unknown.</summary>
    public int LastEpoch { get; set; } = -1;

    /// <summary>
    /// Each tombstone that the pieces lack was still kept at this time. Null if an earlier run has copied the
    /// first piece, because the topic's settings since then are unknown.
    /// </summary>
    public long? FreshMs { get; set; }

    public List<SavedPiece> Pieces { get; } = [];

    public long SizeBytes => Pieces.Sum(static it => (long)it.Range.SizeBytes);

    /// <summary>Drops all but the first pieces, so that the rest is fetched again.</summary>
    public void KeepFirst(int count)
    {
        if (count < Pieces.Count)
        {
            Pieces.RemoveRange(count, Pieces.Count - count);
            (End, LeaderEpoch, LastEpoch) = (Pieces is [.., var last] ? last.End : Start, -1, -1);
        }
    }
}

/// <summary>Whole batches that follow each other, as in a segment's file.</summary>
/// <param name="Base">The first offset.</param>
/// <param name="End">The offset after the last batch.</param>
/// <param name="FirstEnd">The offset after the first batch.</param>
/// <param name="LastCrc">The checksum of the last batch.</param>
/// <param name="Range">The place in the store.</param>
internal sealed record SavedPiece(long Base, long End, long FirstEnd, uint LastCrc, StoredRange Range)
{
    /// <summary>Describes batches that have no place in the store yet.</summary>
    public static SavedPiece Of(ReadOnlySpan<byte> batches)
    {
        var first = StoredBatch.Read(batches);
        var last = first;
        for (var position = first.SizeBytes; position < batches.Length; position += last.SizeBytes)
        {
            last = StoredBatch.Read(batches[position..]);
        }
        var range = new StoredRange("", 0, batches.Length, Crc32C.Of(batches));
        return new(first.BaseOffset.Value, last.EndOffset.Value, first.EndOffset.Value, last.Crc, range);
    }
}

/// <summary>Bytes within an object, with their checksum.</summary>
internal sealed record StoredRange(string Key, int Position, int SizeBytes, uint Crc)
{
    public int End => Position + SizeBytes;
}
