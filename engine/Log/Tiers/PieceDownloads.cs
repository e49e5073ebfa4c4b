using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Downloads pieces of the <see cref="RemoteCache"/> within the node's rate, and verifies them. Each piece
/// gets a buffer of its own, so that the cache can evict it alone.
/// </summary>
/// <param name="shard">The cache's shard.</param>
/// <param name="store">Has the objects.</param>
/// <param name="rate">The limit for all downloads.</param>
/// <param name="onEnded">Called for each piece whose download has ended, before its readers wake.</param>
internal sealed class PieceDownloads(
    IShard shard, IObjectStore store, TransferRate rate, Action<RemotePiece> onEnded)
{
    /// <summary>The buffers that are rented for pieces.</summary>
    public int BufferCount { get; private set; }

    /// <summary>Downloads adjacent pieces of one object with one request.</summary>
    public async EngineTask Load(List<RemotePiece> range)
    {
        var (first, beganAt) = (range[0].Address, shard.Now);
        var end = first.Position;
        foreach (var piece in range)
        {
            Invariant.Assert(piece.Address.Key == first.Key);
            Invariant.Assert(piece.Address.Position == end);
            end += piece.Address.SizeBytes;
            await rate.Take(piece.Address.SizeBytes, static () => false);
        }
        var buffers = new Lease[range.Count];
        var parts = new Memory<byte>[range.Count];
        for (var i = 0; i < range.Count; i++)
        {
            buffers[i] = shard.Buffers.Rent(range[i].Address.SizeBytes);
            parts[i] = buffers[i].Memory[..range[i].Address.SizeBytes];
            BufferCount++;
        }
        if (range.Count > 1)
        {
            shard.Trace.Mark("tier-blocks-joined");
        }
        var read = await store.Read(first.Key, first.Position, parts);
        var request = new PieceRequest(end - first.Position, shard.Now.MsSince(beganAt));
        for (var i = 0; i < range.Count; i++)
        {
            var piece = range[i];
            (piece.Problem, piece.Request) = (read.Problem, request);
            End(piece, buffers[i], StatusOf(piece.Address, parts[i].Span, read, first.Position));
        }
        range.ForEach(static piece => piece.WakeReaders());
    }

    public void Release(Lease buffer)
    {
        Invariant.Assert(BufferCount > 0);
        buffer.Release();
        BufferCount--;
    }

    public static RemoteStatus StatusOf(
        in PieceAddress address, ReadOnlySpan<byte> bytes, StoreResult read, int readFrom)
    {
        if (!read.IsOk)
        {
            return read.Status == StoreStatus.NotFound ? RemoteStatus.Missing : RemoteStatus.Unavailable;
        }
        var isWhole = readFrom + read.Count >= address.Position + address.SizeBytes;
        return isWhole && Crc32C.Of(bytes) == address.Crc ? RemoteStatus.Ok : RemoteStatus.Damaged;
    }

    private void End(RemotePiece piece, Lease buffer, RemoteStatus status)
    {
        if (status != RemoteStatus.Ok)
        {
            Release(buffer);
        }
        piece.OnLoaded(status, status == RemoteStatus.Ok ? buffer : null);
        onEnded(piece);
    }
}
