using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Models.Histories;

namespace Testbed.Sim;

/// <summary>
/// Writes a list of buffers to a file. Fails the run if the buffers change before the write completes. A
/// pooled buffer released too early would put another request's bytes into the log.
/// </summary>
internal sealed class WriteOperation : PlainOperation
{
    private readonly SimFile _file;
    private readonly IReadOnlyList<ReadOnlyMemory<byte>> _pieces;

    public WriteOperation(SimFile file, DiskRequest request, IReadOnlyList<ReadOnlyMemory<byte>> pieces)
        : base(file.Owner, file.Disk, request)
    {
        _file = file;
        _pieces = pieces;
        Crc = Checksum();
        Lanes.Add(file.Node.Lane);
    }

    public override IoStatus Apply() => Disk.Volume.TryGrow(_file, Request.Offset + Request.Count)
        ? WriteFirst(Request.Count)
        : IoStatus.NoSpace;

    public override void ApplyFailure(Prng chance) => WriteFirst(chance.Below(Request.Count + 1));

    public override void Interrupt(Prng chance) => WriteFirst(chance.Below(Request.Count + 1));

    private IoStatus WriteFirst(int count)
    {
        if (Shard.World.Promises.Judges(WorldPromises.StableBytes) && Checksum() != Crc)
        {
            var where = $"{Request.Path} at {Request.Offset}";
            var words = $"the buffer of a write changed before the write completed: {where}";
            Shard.World.Fail(new BrokenPromise(WorldPromises.StableBytes, words), Request.Node);
        }
        if (Request.Offset > _file.Node.Length)
        {
            return IoStatus.Failed;    // an earlier write that the caller did not await has failed
        }
        _file.Node.ModifiedMs = Shard.WallMs;
        if (_file.Node.Copies is [] || Request.Offset >= _file.Node.RecoverableLength)
        {
            _file.Node.WrittenAt = Disk.Now;
        }
        var offset = Request.Offset;
        if (Fault.LandsAtMillionth is { } millionth)
        {
            _file.Node.Extend(offset + count);
            offset = (_file.Node.Length - count) * millionth / 1_000_000;
        }
        for (var index = 0; index < _pieces.Count && count > 0; index++)
        {
            var piece = _pieces[index].Span;
            piece = piece[..Math.Min(piece.Length, count)];
            _file.Node.Write(offset, piece);
            offset += piece.Length;
            count -= piece.Length;
        }
        return IoStatus.Ok;
    }

    private uint Checksum()
    {
        uint crc = 0;
        for (var index = 0; index < _pieces.Count; index++)
        {
            crc = Crc32C.Append(crc, _pieces[index].Span);
        }
        return crc;
    }
}
