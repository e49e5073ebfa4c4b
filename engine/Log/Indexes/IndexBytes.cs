using System;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// The content of an index file in memory, as a growable array of opaque fixed-size entries. An empty index
/// allocates no buffer.
/// </summary>
internal sealed class IndexBytes(int entryBytes)
{
    private const int EntriesAtFirst = 8;

    private byte[] _bytes = [];
    private int _length;    // bytes in use; a multiple of the entry's size

    public int Count => _length / entryBytes;

    public ReadOnlyMemory<byte> Bytes => _bytes.AsMemory(0, _length);

    public ReadOnlySpan<byte> this[int index] =>
        _bytes.AsSpan(0, _length).Slice(index * entryBytes, entryBytes);

    /// <summary>Adds an entry and returns its bytes for the caller to fill in.</summary>
    public Span<byte> Add()
    {
        if (_length == _bytes.Length)
        {
            Array.Resize(ref _bytes, Math.Max(_length * 2, EntriesAtFirst * entryBytes));
        }
        _length += entryBytes;
        return _bytes.AsSpan(_length - entryBytes, entryBytes);
    }

    /// <summary>Keeps the first <paramref name="count"/> entries.</summary>
    public void Truncate(int count)
    {
        Invariant.Assert(count >= 0);
        Invariant.Assert(count <= Count);
        _length = count * entryBytes;
    }

    /// <summary>Replaces the content with a copy of the given entries.</summary>
    public void Adopt(ReadOnlySpan<byte> entries)
    {
        Invariant.Assert(entries.Length % entryBytes == 0);
        _bytes = entries.ToArray();
        _length = entries.Length;
    }

    /// <summary>
    /// Counts the entries of a file, ignoring the trailing zeros of preallocation. Returns null if the file
    /// size is not a multiple of the entry size.
    /// </summary>
    public static int? CountWithoutPadding(ReadOnlySpan<byte> file, int entryBytes)
    {
        if (file.Length % entryBytes != 0)
        {
            return null;
        }
        var lastUsed = file.LastIndexOfAnyExcept((byte)0);
        return lastUsed < 0 ? 0 : lastUsed / entryBytes + 1;
    }
}
