using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Wire.Records;

namespace Testbed.Maintenance.Backups;

/// <summary>Finds the transactions of a saved partition that are not known to have committed.</summary>
/// <remarks>A marker follows its records, so this takes a pass over all pieces before the restore.</remarks>
internal sealed class SavedTransactions(SavedPartition saved)
{
    private readonly SortedDictionary<long, long> _open = [];    // the first offsets, by producer id
    private readonly List<AbortedTransaction> _leftOut = [];

    public SavedPartition Saved => saved;

    public List<SavedPiece> Damaged { get; } = [];

    /// <summary>The offsets [Start, End) in which damage may have cost committed records.</summary>
    public List<(long Start, long End)> Gaps { get; } = [];

    public bool HasOpen => _open.Count > 0;

    public IEnumerable<AbortedTransaction> LeftOutIn(SavedPiece piece) =>
        _leftOut.Where(it => it.First.Value < piece.End && it.Last.Value >= piece.Base);

    /// <param name="piece">The next piece.</param>
    /// <param name="bytes">Its batches, or none if it is damaged.</param>
    public void Add(SavedPiece piece, ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            Damaged.Add(piece);
            OnUnknown(piece.Base, piece.End);
        }
        var batches = new RecordBatchReader(bytes);
        while (batches.TryRead(out var batch))
        {
            if (BatchMarker.TryRead(batch.Bytes, out var marker))
            {
                End(batch.ProducerId, batch.BaseOffset, marker.Type == ControlRecordType.Commit);
            }
            else if (batch is { Attributes: { IsTransactional: true, IsControl: false }, RecordsCount: > 0 })
            {
                _open.TryAdd(batch.ProducerId, batch.BaseOffset);
            }
        }
    }

    /// <summary>Ends the transactions that have no marker in the backup.</summary>
    /// <param name="committing">The decisions of the coordinators, or null if they are unknown.</param>
    public void EndOpen(CommittingTransactions? committing)
    {
        if (committing is null && HasOpen)
        {
            OnUnknown(saved.End, saved.End);
        }
        foreach (var producer in _open.Keys.ToList())
        {
            End(producer, saved.End, committing!.Has(new(producer), saved.Name));
        }
    }

    private void OnUnknown(long start, long end)
    {
        Gaps.Add((long.Max(saved.Start, _open.Values.Append(start).Min()), end));
        foreach (var producer in _open.Keys.ToList())
        {
            End(producer, start, isCommit: false);
        }
    }

    private void End(long producer, long offset, bool isCommit)
    {
        if (_open.Remove(producer, out var first) && !isCommit)
        {
            _leftOut.Add(new(new(producer), new(first), new(offset), Offset.None));
        }
    }
}
