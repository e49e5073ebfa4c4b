using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// A simulated file with two versions of its contents: the live version that programs see, and the durable
/// version that survives a power cut. Both share their pages, so a sync copies nothing. The old version of a
/// page is saved only when its synced bytes are overwritten or truncated.
/// </summary>
/// <remarks>
/// The durable contents are the first <see cref="DurableLength"/> bytes, taken from the saved page if there
/// is one and from the live page otherwise. Live pages hold zeros beyond the live length.
/// </remarks>
internal sealed class FileNode(long id) : DiskNode(id)
{
    public const int PageBytes = 4096;

    /// <summary>Most files are tiny, so the first page has this size until it needs more.</summary>
    private const int SmallPageBytes = 256;

    private readonly List<byte[]> _pages = [];                      // the live contents
    private readonly Dictionary<int, byte[]> _synced = [];    // saved durable versions of pages
    private long _truncatedTo = long.MaxValue;    // lowest unsynced truncation below the durable length

    public long Length { get; private set; }

    public long DurableLength { get; private set; }

    /// <summary>Ranges of this file that are durable in a journal, in the order of their positions.</summary>
    public List<(long Position, ReadOnlyMemory<byte> Bytes)> Copies { get; } = [];

    /// <summary>
    /// The length that a start after a power cut would find, with the <see cref="Copies"/>.
    /// </summary>
    public long RecoverableLength => Copies is [.., var last]
        ? Math.Max(DurableLength, last.Position + last.Bytes.Length)
        : DurableLength;

    /// <summary>The time of the last write, by the node's wall clock.</summary>
    public long ModifiedMs { get; set; }

    /// <summary>
    /// The time of the last write by the world's clock, which never goes back. The replay of a journal does
    /// not count, because it also reaches the files of a replica that is no longer used.
    /// </summary>
    internal Instant WrittenAt { get; set; }

    /// <summary>
    /// The minimum length after all submitted operations complete. Used only to detect invalid offsets.
    /// </summary>
    public long ExpectedLength { get; set; }

    /// <summary>
    /// True from a failed sync until the machine restarts. The bytes of that sync may be lost even though
    /// later syncs succeed.
    /// </summary>
    public bool IsSyncBroken { get; set; }

    /// <summary>True if a power cut now would leave the file unchanged.</summary>
    public bool IsSynced => DurableLength == Length && _synced.Count == 0 && _truncatedTo == long.MaxValue;

    /// <summary>The space that the file's pages occupy.</summary>
    public long PagedBytes => (long)(_pages.Count + _synced.Count) * PageBytes;

    /// <summary>
    /// Reads live contents and returns the byte count, which is short at the end of the file.
    /// </summary>
    public int Read(long offset, Span<byte> into) => Copy(offset, into, Length, isDurable: false);

    public byte[] ReadAll()
    {
        var bytes = new byte[Length];
        Read(0, bytes);
        return bytes;
    }

    /// <summary>Like <see cref="Read"/>, but reads the durable contents.</summary>
    public int ReadDurable(long offset, Span<byte> into) =>
        Copy(offset, into, DurableLength, isDurable: true);

    /// <summary>
    /// Like <see cref="ReadDurable"/>, but prefers a copy, and then reads at most to its end.
    /// </summary>
    public int ReadRecoverable(long offset, Span<byte> into)
    {
        var index = Copies.FindLastIndex(copy => copy.Position <= offset);
        if (index < 0 || offset >= Copies[index].Position + Copies[index].Bytes.Length)
        {
            return ReadDurable(offset, into);
        }
        var rest = Copies[index].Bytes.Span[(int)(offset - Copies[index].Position)..];
        var count = Math.Min(rest.Length, into.Length);
        rest[..count].CopyTo(into);
        return count;
    }

    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        Invariant.Assert(offset <= Length);
        if (offset + bytes.Length > SmallPageBytes)
        {
            WidenFirstPage();
        }
        else if (_pages.Count == 0 && bytes.Length > 0 && DurableLength == 0)
        {
            _pages.Add(new byte[SmallPageBytes]);
        }
        while (bytes.Length > 0)
        {
            var index = (int)(offset / PageBytes);
            var start = (int)(offset % PageBytes);
            var some = Math.Min(PageBytes - start, bytes.Length);
            var page = PageForWriting(index, offset);
            bytes[..some].CopyTo(page.AsSpan(start));
            bytes = bytes[some..];
            offset += some;
            Length = Math.Max(Length, offset);
        }
    }

    /// <summary>Flips one bit in both the live and the durable contents.</summary>
    public void Flip(long offset, int bit)
    {
        Invariant.Assert(offset < Length && bit is >= 0 and < 8);
        WidenFirstPage();
        var position = (int)(offset % PageBytes);
        _pages[(int)(offset / PageBytes)][position] ^= (byte)(1 << bit);
        if (_synced.TryGetValue((int)(offset / PageBytes), out var synced))
        {
            synced[position] ^= (byte)(1 << bit);
        }
    }

    /// <summary>Extends the file with zeros.</summary>
    public void Extend(long length)
    {
        while (Length < length)
        {
            var zeros = new byte[Math.Min(length - Length, PageBytes)];
            Write(Length, zeros);
        }
    }

    public void Truncate(long length)
    {
        Invariant.Assert(length >= 0 && length <= Length);
        IsSyncBroken &= length > 0;    // an emptied file has no pages left from the failed sync
        _truncatedTo = length < DurableLength ? Math.Min(_truncatedTo, length) : _truncatedTo;
        var firstDropped = (int)((length + PageBytes - 1) / PageBytes);
        var durablePages = (int)((DurableLength + PageBytes - 1) / PageBytes);
        for (var index = firstDropped; index < Math.Min(_pages.Count, durablePages); index++)
        {
            _synced.TryAdd(index, _pages[index]);
        }
        _pages.RemoveRange(firstDropped, _pages.Count - firstDropped);
        if (length % PageBytes != 0 && length < Length)
        {
            PageForWriting(firstDropped - 1, length).AsSpan((int)(length % PageBytes)).Clear();
        }
        Length = length;
    }

    public void Sync()
    {
        DurableLength = Length;
        _synced.Clear();
        _truncatedTo = long.MaxValue;
    }

    /// <summary>Syncs a file that had this length when the sync began, and has only grown since.</summary>
    public void SyncUpTo(long length)
    {
        Invariant.Assert(length <= Length);
        Sync();
        DurableLength = length;
    }

    /// <summary>
    /// Simulates a power cut. Synced data survives; each unsynced sector and length change survives at
    /// random. With <paramref name="isTorn"/>, the last unsynced sector always gets garbage. The result is
    /// durable.
    /// </summary>
    public void PowerCut(Prng chance, int sectorBytes, bool isTorn = false)
    {
        WidenFirstPage();
        var isTruncated = _truncatedTo < DurableLength;
        if (isTruncated && chance.Chance(1, 2))
        {
            UndoTruncation();
            TearPages(DurableLength, new PowerCutSectors(chance), sectorBytes);
        }
        else
        {
            var solidBytes = Math.Min(_truncatedTo, DurableLength);
            TearPages(solidBytes, new PowerCutSectors(chance), sectorBytes);
            var length = LengthAfterPowerCut(solidBytes, chance, sectorBytes);
            Truncate(length);
            if (length > solidBytes && (chance.Chance(1, 4) || isTorn))
            {
                CorruptLastSector(Math.Max(solidBytes, (length - 1) / sectorBytes * sectorBytes), chance);
            }
        }
        ExpectedLength = Length;
        IsSyncBroken = false;    // a power cut drops the pages that a failed sync left unwritten
        Sync();
    }

    private int Copy(long offset, Span<byte> into, long length, bool isDurable)
    {
        var count = (int)Math.Clamp(length - offset, 0, into.Length);
        for (var done = 0; done < count;)
        {
            var index = (int)((offset + done) / PageBytes);
            var start = (int)((offset + done) % PageBytes);
            var some = Math.Min(PageBytes - start, count - done);
            var page = isDurable && _synced.TryGetValue(index, out var kept) ? kept : _pages[index];
            page.AsSpan(start, some).CopyTo(into[done..]);
            done += some;
        }
        return count;
    }

    /// <summary>
    /// Returns the live page for a write at <paramref name="offset"/>. Saves a copy first if the write
    /// overwrites synced bytes.
    /// </summary>
    private byte[] PageForWriting(int index, long offset)
    {
        if (index == _pages.Count)
        {
            _pages.Add(new byte[PageBytes]);
        }
        else if (offset < DurableLength && !_synced.ContainsKey(index))
        {
            _synced.Add(index, (byte[])_pages[index].Clone());
        }
        return _pages[index];
    }

    private void WidenFirstPage()
    {
        if (_pages is [{ Length: SmallPageBytes } live, ..])
        {
            Array.Resize(ref live, PageBytes);
            _pages[0] = live;
        }
        if (_synced.GetValueOrDefault(0) is { Length: SmallPageBytes } saved)
        {
            Array.Resize(ref saved, PageBytes);
            _synced[0] = saved;
        }
    }

    /// <summary>Undoes an unsynced truncation, and all later writes beyond the truncation point.</summary>
    private void UndoTruncation()
    {
        var firstLost = (int)(_truncatedTo / PageBytes);
        _pages.RemoveRange(firstLost, _pages.Count - firstLost);
        for (var index = firstLost; (long)index * PageBytes < DurableLength; index++)
        {
            _pages.Add(_synced[index]);
        }
        var tail = (int)(DurableLength % PageBytes);
        if (tail != 0)
        {
            _pages[^1].AsSpan(tail).Clear();
        }
        Length = DurableLength;
    }

    /// <summary>
    /// Reverts the sectors that did not reach the disk: to their synced bytes below
    /// <paramref name="solidBytes"/>, and to zeros above.
    /// </summary>
    private void TearPages(long solidBytes, PowerCutSectors sectors, int sectorBytes)
    {
        for (var index = 0; index < _pages.Count; index++)
        {
            var pageStart = (long)index * PageBytes;
            var isRewritten = _synced.TryGetValue(index, out var synced);
            if (!isRewritten && pageStart + PageBytes <= solidBytes)
            {
                continue;
            }
            for (var start = 0; start < PageBytes; start += sectorBytes)
            {
                if (!sectors.IsNextKept())
                {
                    var solid = (int)Math.Clamp(solidBytes - pageStart - start, 0, sectorBytes);
                    var sector = _pages[index].AsSpan(start, sectorBytes);
                    synced?.AsSpan(start, solid).CopyTo(sector);
                    sector[solid..].Clear();
                }
            }
        }
    }

    private long LengthAfterPowerCut(long solidBytes, Prng chance, int sectorBytes)
    {
        var anywhere = chance.Between(solidBytes, Length);
        switch (chance.Below(4))
        {
            case 0:
                return solidBytes;
            case 1:
                return Length;
            case 2:
                return anywhere;
            default:
                return Math.Max(solidBytes, anywhere / sectorBytes * sectorBytes);
        }
    }

    /// <summary>Writes garbage into the unsynced part of the sector that the power cut interrupted.</summary>
    private void CorruptLastSector(long firstCorruptMin, Prng chance)
    {
        var first = chance.Between(firstCorruptMin, Length - 1);
        Span<byte> garbage = stackalloc byte[(int)(Length - first)];
        chance.Fill(garbage);
        Write(first, garbage);
    }
}
