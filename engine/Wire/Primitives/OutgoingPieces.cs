using System;

namespace Testbed.Wire;

/// <summary>
/// Enumerates a <see cref="WireWriter"/>'s output once, in order. Slices of its buffer alternate with the
/// record data that was not copied. Empty slices are skipped.
/// </summary>
public ref struct OutgoingPieces
{
    private readonly ReadOnlyMemory<byte> _buffer;
    private readonly ReadOnlySpan<Splice> _splices;
    private int _position;      // buffer bytes already returned
    private int _splice;        // splices already returned

    internal OutgoingPieces(ReadOnlyMemory<byte> buffer, ReadOnlySpan<Splice> splices)
    {
        _buffer = buffer;
        _splices = splices;
    }

    public OutgoingPiece Current { get; private set; }

    public readonly OutgoingPieces GetEnumerator() => this;

    public bool MoveNext()
    {
        var until = _splice < _splices.Length ? _splices[_splice].Position : _buffer.Length;
        if (until > _position)
        {
            Current = new OutgoingPiece(_buffer[_position..until]);
            _position = until;
            return true;
        }
        if (_splice == _splices.Length)
        {
            return false;
        }
        Current = _splices[_splice].Piece;
        _splice++;
        return true;
    }
}

/// <summary>
/// Record data that is sent at a position of the writer's buffer without being copied there.
/// </summary>
internal readonly record struct Splice(int Position, OutgoingPiece Piece);
