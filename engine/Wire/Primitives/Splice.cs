namespace Testbed.Wire;

/// <summary>
/// Record data that is sent at a position of the writer's buffer without being copied there.
/// </summary>
internal readonly record struct Splice(int Position, OutgoingPiece Piece);
