using System;
using Testbed.Compression;
using Testbed.Foundation;

namespace Testbed.Wire.Records;

/// <summary>
/// Iterates over the records of a batch while decompressing it, so that memory use does not depend on the
/// decompressed size. Reports the same errors as <see cref="RecordReader"/>.
/// </summary>
/// <remarks>
/// Records up to a given size are returned complete. For larger records the reader skips the key, value and
/// headers, and reports only whether the key is null.
/// </remarks>
internal ref struct StreamedRecordReader : IRecordSource
{
    private const int LargeRecordBytes = 1024 * 1024;

    // Skipping a header takes as long as decompressing this many bytes, so it counts toward the size limit.
    private const int SkippedHeaderBytes = 64;

    private readonly int _recordsCount;
    private readonly long _unpackedMaxBytes;
    private readonly int _wholeMaxBytes;
    private readonly bool _isPlain;         // uncompressed batch; _whole reads all records
    private readonly ByteBuffer _window;    // decompressed bytes that are still needed
    private StreamDecompressor _packed;
    private RecordReader _whole;            // reads the complete records in the window
    private ReadOnlySpan<byte> _before;     // the window from the start of the last record read
    private int _at;                        // next unread position in the window, once _whole has ended
    private long _unpackedBytes;
    private bool _isUnpacked;               // decompression has finished or failed
    private int _leftBytes;                 // unread bytes of the current large record

    /// <param name="batch">A complete batch.</param>
    /// <param name="window">A buffer that is overwritten with decompressed data.</param>
    /// <param name="unpackedMaxBytes">The maximum decompressed size of the batch.</param>
    /// <param name="wholeMaxBytes">The size of the largest record that is returned complete.</param>
    public StreamedRecordReader(
        RecordBatch batch,
        ByteBuffer window,
        long unpackedMaxBytes = long.MaxValue,
        int wholeMaxBytes = LargeRecordBytes)
    {
        window.Clear();
        _recordsCount = batch.RecordsCount;
        _unpackedMaxBytes = unpackedMaxBytes;
        _wholeMaxBytes = wholeMaxBytes;
        _window = window;
        if (!batch.Attributes.TryGetCodec(out var codec))
        {
            (_isUnpacked, Status) = (true, DecompressStatus.Unavailable);
        }
        else if (codec == CompressionCodec.None)
        {
            (_isUnpacked, _isPlain) = (true, true);
            _whole = new RecordReader(batch.Body, _recordsCount);
        }
        else
        {
            _packed = new StreamDecompressor(codec, batch.Body, window)
            {
                LengthMax = (int)Math.Min(unpackedMaxBytes, Limits.StreamedMaxBytes),
            };
        }
    }

    public int ReadCount { get; private set; }

    /// <summary>The first parse error, or None. Bytes after the last record are an error.</summary>
    public RecordFault Fault { get; private set; }

    /// <summary>The first decompression error. It takes precedence over <see cref="Fault"/>.</summary>
    public DecompressStatus Status { get; private set; }

    /// <summary>
    /// The bytes of the last record read, including its length prefix. Empty if the record was too large to
    /// return complete.
    /// </summary>
    public readonly ReadOnlySpan<byte> Encoded => _before[..^_whole.Rest.Length];

    private readonly int UnreadBytes => _window.Length - _at;

    public bool TryRead(out RecordView record)
    {
        _before = _whole.Rest;
        if (!_whole.TryRead(out record) && !TryBeyondWindow(out record))
        {
            return false;
        }
        ReadCount++;
        return true;
    }

    /// <summary>Decompresses the rest, to check that the data is valid and within the size limit.</summary>
    public DecompressStatus Finish()
    {
        while (!_isUnpacked)
        {
            _at = _window.Length;
            UnpackPiece();
        }
        return Status;
    }

    public readonly void Dispose() => _packed.Dispose();

    /// <summary>Reads a record that is not completely in the window, decompressing more as needed.</summary>
    private bool TryBeyondWindow(out RecordView record)
    {
        record = default;
        Fault = _isPlain ? _whole.Fault : Fault;
        if (_isPlain || Fault != RecordFault.None || Status != DecompressStatus.Ok)
        {
            return false;
        }
        _at = _window.Length - _whole.Rest.Length;
        Unpack(Limits.VarIntMaxBytes);
        var size = ZigZagVarint.Read(_window.Written[_at..], out int length);
        if (ReadCount >= _recordsCount || size <= 0 || length < 0)
        {
            Fault = RecordReader.FaultAt(_recordsCount, ReadCount, isEnd: UnreadBytes == 0, size);
            ReadWindow(ReadCount);
            return false;
        }
        return length <= _wholeMaxBytes
            ? TryWhole(size, length, out record)
            : TryLarge(size, length, out record);
    }

    private bool TryWhole(int lengthBytes, int length, out RecordView record)
    {
        record = default;
        if (!Unpack((long)lengthBytes + length))
        {
            Fault = RecordFault.RecordLength;
            return false;
        }
        ReadWindow(ReadCount);
        var isRead = _whole.TryRead(out record);
        Fault = _whole.Fault;
        return isRead;
    }

    private void ReadWindow(int readCount)
    {
        _whole = new RecordReader(_window.Written[_at..], _recordsCount - readCount);
        _before = _whole.Rest;
    }

    private bool TryLarge(int lengthBytes, int length, out RecordView record)
    {
        _at += lengthBytes;
        _leftBytes = length;
        var attributes = (byte)0;
        if (Unpack(1))
        {
            attributes = _window.Written[_at];
            Pass(1);
        }
        var timestampDelta = LongNumber();
        var offsetDelta = Number();
        var hasKey = PassField();
        PassField();
        PassHeaders();
        if (_leftBytes > 0)
        {
            Fail(RecordFault.BytesAfterHeaders);
            Pass(_leftBytes);
        }
        // If the batch ends inside the record, report that instead of any field error.
        Fault = _leftBytes > 0 ? RecordFault.RecordLength : Fault;
        ReadWindow(ReadCount + 1);
        var key = hasKey ? new OptionalBytes([]) : OptionalBytes.Null;
        record = Fault == RecordFault.None
            ? new RecordView(attributes, timestampDelta, offsetDelta, key, OptionalBytes.Null, default)
            : default;
        return Fault == RecordFault.None;
    }

    private int Number()
    {
        var size = ZigZagVarint.Read(FieldStart(), out int value);
        return PassNumber(size) ? value : 0;
    }

    private long LongNumber()
    {
        var size = ZigZagVarint.Read(FieldStart(), out long value);
        return PassNumber(size) ? value : 0;
    }

    /// <summary>Returns enough bytes for one varint, limited to the current record.</summary>
    private ReadOnlySpan<byte> FieldStart()
    {
        Unpack(Limits.VarLongMaxBytes);
        return _window.Written.Slice(_at, Math.Min(UnreadBytes, _leftBytes));
    }

    private bool PassNumber(int size)
    {
        if (size <= 0)
        {
            Fail(size == ZigZagVarint.TooWide ? RecordFault.NumberTooWide : RecordFault.FieldBeyondRecord);
            return false;
        }
        Pass(size);
        return Fault == RecordFault.None;
    }

    /// <summary>Skips a length-prefixed field. Returns false if the field is null.</summary>
    private bool PassField()
    {
        var length = Number();
        if (length < -1)
        {
            Fail(RecordFault.FieldLength);
        }
        PassBytes(length);
        return length >= 0;
    }

    private void PassHeaders()
    {
        var count = Number();
        if (count < 0 || count > _leftBytes / RecordHeaders.HeaderBytesMin)
        {
            Fail(RecordFault.HeaderCount);
        }
        for (var i = 0; i < count && Fault == RecordFault.None && Status == DecompressStatus.Ok; i++)
        {
            _unpackedBytes += SkippedHeaderBytes;
            var keyLength = Number();
            if (keyLength < 0)
            {
                Fail(RecordFault.HeaderKeyNull);
            }
            PassBytes(keyLength);
            PassField();
        }
    }

    private void PassBytes(int count)
    {
        if (count > _leftBytes)
        {
            Fail(RecordFault.FieldBeyondRecord);
        }
        else if (count > 0 && Fault == RecordFault.None)
        {
            Pass(count);
        }
    }

    private void Pass(int count)
    {
        while (count > 0 && (UnreadBytes > 0 || Unpack(1)))
        {
            var passed = Math.Min(count, UnreadBytes);
            _at += passed;
            count -= passed;
            _leftBytes -= passed;
        }
    }

    private void Fail(RecordFault fault) => Fault = Fault == RecordFault.None ? fault : Fault;

    /// <summary>
    /// Decompresses until this many bytes are unread. Returns false if the batch ends first.
    /// </summary>
    private bool Unpack(long count)
    {
        while (UnreadBytes < count && !_isUnpacked)
        {
            UnpackPiece();
        }
        return UnreadBytes >= count;
    }

    private void UnpackPiece()
    {
        _window.DropFirst(_at);
        _at = 0;
        var before = _window.Length;
        var status = _packed.Step();
        _unpackedBytes += _window.Length - before;
        _isUnpacked = status is not null || _unpackedBytes > _unpackedMaxBytes;
        Status = _unpackedBytes > _unpackedMaxBytes
            ? DecompressStatus.TooLarge
            : status ?? DecompressStatus.Ok;
    }
}
