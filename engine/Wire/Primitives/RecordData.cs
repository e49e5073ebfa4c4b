using System;
using Testbed.Foundation;

namespace Testbed.Wire;

/// <summary>
/// The value of a `records` field: null, bytes in memory, or a file range that the connection sends without
/// copying. The message classes do not parse these bytes.
/// </summary>
public readonly struct RecordData
{
    private readonly Content _content;
    private readonly ReadOnlyMemory<byte> _memory;
    private readonly FileRange _range;

    private RecordData(Content content, ReadOnlyMemory<byte> memory, FileRange range)
    {
        _content = content;
        _memory = memory;
        _range = range;
    }

    private enum Content : byte
    {
        Null,
        Copied,
        Lent,
        File,
    }

    /// <summary>An empty, non-null value.</summary>
    public static RecordData Empty => Copied(default);

    public bool IsNull => _content == Content.Null;

    /// <summary>Whether the value is a file range.</summary>
    public bool IsFile => _content == Content.File;

    /// <summary>Bytes on the wire; 0 for null.</summary>
    public int SizeBytes => IsFile ? _range.Count : _memory.Length;

    /// <summary>The bytes, empty for null. Must not be used for a file range.</summary>
    public ReadOnlyMemory<byte> Memory
    {
        get
        {
            Invariant.Assert(!IsFile);
            return _memory;
        }
    }

    public FileRange Range
    {
        get
        {
            Invariant.Assert(IsFile);
            return _range;
        }
    }

    /// <summary>Whether the writer may reference the bytes instead of copying them.</summary>
    internal bool IsLent => _content == Content.Lent;

    /// <summary>Wraps bytes that the writer will copy.</summary>
    public static RecordData Copied(ReadOnlyMemory<byte> bytes) => new(Content.Copied, bytes, default);

    /// <summary>
    /// Wraps bytes that the writer may reference without copying. They must not change until the message has
    /// been sent.
    /// </summary>
    public static RecordData Lent(ReadOnlyMemory<byte> bytes) => new(Content.Lent, bytes, default);

    public static RecordData Of(FileRange range)
    {
        Invariant.Assert(range.Count >= 0);
        return new RecordData(Content.File, default, range);
    }
}
