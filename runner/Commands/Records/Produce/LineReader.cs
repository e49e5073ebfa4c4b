using System;
using System.Collections.Generic;
using System.IO;
using Testbed.Operations;
using Testbed.Operations.Records;

namespace Testbed.Runner.Commands.Records;

/// <summary>
/// Splits a byte stream into lines. Each call returns the complete lines in the buffer. A line ends with LF,
/// CR LF or the end of the stream. The buffer has 256 KiB and grows only for a longer line.
/// </summary>
internal sealed class LineReader(Stream stream, int lineBytesMax)
{
    private const int BlockBytes = 256 * 1024;
    private byte[] _bytes = new byte[BlockBytes];
    private int _start;     // index of the first byte not returned yet
    private int _end;
    private bool _isAtEnd;

    /// <summary>Leaves room for the copies that a line gets on its way into a request.</summary>
    public static int LineBytesMax { get; } =
        (int)long.Min(ProduceLimits.RecordBytesMax, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 8);

    /// <summary>The number of lines returned so far.</summary>
    public long Count { get; private set; }

    /// <summary>Returns copies of the next lines. The list is empty only at the end of the stream.</summary>
    public List<ReadOnlyMemory<byte>> Read()
    {
        var searchedBytes = 0;
        while (!_isAtEnd && !_bytes.AsSpan((_start + searchedBytes).._end).Contains((byte)'\n'))
        {
            searchedBytes = _end - _start;
            Fill();
        }
        var block = _bytes.AsMemory(_start, _end - _start).ToArray().AsMemory();
        var lines = new List<ReadOnlyMemory<byte>>();
        var taken = 0;
        for (int length; (length = block.Span[taken..].IndexOf((byte)'\n')) >= 0; taken += length + 1)
        {
            lines.Add(WithoutReturn(block.Slice(taken, length)));
        }
        if (_isAtEnd && taken < block.Length)
        {
            lines.Add(WithoutReturn(block[taken..]));
            taken = block.Length;
        }
        _start += taken;
        Count += lines.Count;
        return lines;
    }

    private static ReadOnlyMemory<byte> WithoutReturn(ReadOnlyMemory<byte> line) =>
        line.Length > 0 && line.Span[^1] == '\r' ? line[..^1] : line;

    private void Fill()
    {
        if (_start > 0)
        {
            _bytes.AsSpan(_start, _end - _start).CopyTo(_bytes);
            _end -= _start;
            _start = 0;
        }
        if (_end == _bytes.Length)
        {
            if (_end > lineBytesMax)
            {
                throw new CommandException(
                    $"line {Count + 1} is longer than {lineBytesMax} bytes, the limit with this much memory");
            }
            Array.Resize(ref _bytes, (int)Math.Min(_bytes.Length * 2L, lineBytesMax + 2L));
        }
        var count = stream.Read(_bytes, _end, _bytes.Length - _end);
        _end += count;
        _isAtEnd = count == 0;
    }
}
