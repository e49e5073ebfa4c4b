using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Downloads and verifies the blocks and indexes of remote segments, and keeps the recently used ones in
/// memory. A piece is not evicted before its reader has had time to fetch it, so that many readers slow each
/// other down but all make progress.
/// </summary>
internal sealed class RemoteCache(IShard shard, IObjectStore store, TransferRate rate)
{
    private const long UnreadKeptMs = 300;
    private const long AheadKeptMs = 5_000;
    private const long FailureKeptMs = 250;
    private const long IdleKeptMs = 60_000;

    private readonly Dictionary<PieceAddress, LinkedListNode<RemotePiece>> _byAddress = [];
    private readonly LinkedList<RemotePiece> _pieces = [];    // the least recently used first
    private readonly long _capacityBytes = long.Min(shard.Knobs.TierCacheBytes, shard.Memory.CacheBytes);

    /// <summary>The memory of the pieces, including those that are being downloaded.</summary>
    public long SizeBytes { get; private set; }

    /// <summary>The buffers that the cache holds.</summary>
    public int BufferCount { get; private set; }

    /// <summary>Returns a piece that is cached, being downloaded or has just failed.</summary>
    public RemotePiece? Find(in PieceAddress address)
    {
        if (!_byAddress.TryGetValue(address, out var node))
        {
            return null;
        }
        if (node.Value.Status > RemoteStatus.Loading && AgeMs(node.Value) >= FailureKeptMs)
        {
            Remove(node);
            return null;
        }
        return node.Value;
    }

    /// <summary>Finds the piece or begins its download. Returns null if there is no room yet.</summary>
    public RemotePiece? Get(in PieceAddress address, PieceNeed need)
    {
        if (Find(address) is { } known)
        {
            known.IsAhead &= need == PieceNeed.Ahead;
            if (known.Status == RemoteStatus.Ok && need != PieceNeed.Ahead)
            {
                known.UsedAt = shard.Now;
                _pieces.Remove(_byAddress[address]);
                _pieces.AddLast(_byAddress[address]);
            }
            return known;
        }
        if (!MakeRoom(BufferPool.CapacityFor(address.SizeBytes), need))
        {
            shard.Trace.Mark("tier-cache-full");
            return null;
        }
        var piece = new RemotePiece(shard, address) { IsAhead = need == PieceNeed.Ahead };
        _byAddress.Add(address, _pieces.AddLast(piece));
        SizeBytes += BufferPool.CapacityFor(address.SizeBytes);
        _ = Download(piece);
        return piece;
    }

    /// <summary>Frees the memory of the pieces that no client reads any more.</summary>
    public void Expire()
    {
        while (_pieces.First is { Value: { Status: not RemoteStatus.Loading } piece } node
            && AgeMs(piece) >= IdleKeptMs)
        {
            Remove(node);
        }
    }

    private bool MakeRoom(long bytes, PieceNeed need)
    {
        if (SizeBytes + bytes <= _capacityBytes / 2)
        {
            return true;
        }
        var reservedBytes = 0L;
        foreach (var piece in _pieces)
        {
            reservedBytes += IsReserved(piece, need) ? BufferPool.CapacityFor(piece.Address.SizeBytes) : 0;
        }
        var isAdmitted = need switch
        {
            PieceNeed.Ahead => reservedBytes + bytes <= _capacityBytes / 2,
            PieceNeed.Block => reservedBytes + bytes <= _capacityBytes || reservedBytes == 0,
            _ => true,    // a reserved block is useless without its index
        };
        for (var node = _pieces.First; isAdmitted && node is not null && SizeBytes + bytes > _capacityBytes;)
        {
            var next = node.Next;
            if (!IsReserved(node.Value, need))
            {
                Remove(node);
            }
            node = next;
        }
        return isAdmitted;
    }

    /// <summary>A piece that was read ahead gives way to one that a client waits for.</summary>
    private bool IsReserved(RemotePiece piece, PieceNeed need) => piece switch
    {
        { Status: RemoteStatus.Loading } => true,
        { Status: not RemoteStatus.Ok } or { WasRead: true } => false,
        { IsAhead: true } => need == PieceNeed.Ahead && AgeMs(piece) < AheadKeptMs,
        _ => AgeMs(piece) < UnreadKeptMs,
    };

    private long AgeMs(RemotePiece piece) => shard.Now.MsSince(piece.UsedAt);

    private async EngineTask Download(RemotePiece piece)
    {
        var address = piece.Address;
        await rate.Take(address.SizeBytes, static () => false);
        var buffer = shard.Buffers.Rent(address.SizeBytes);
        BufferCount++;
        var read = await store.Read(address.Key, address.Position, buffer.Memory[..address.SizeBytes]);
        var status = read.Status == StoreStatus.Failed ? RemoteStatus.Unavailable
            : read.Status == StoreStatus.NotFound ? RemoteStatus.Missing
            : read.Count == address.SizeBytes && Crc32C.Of(buffer.Span[..read.Count]) == address.Crc
                ? RemoteStatus.Ok
            : RemoteStatus.Damaged;
        if (status != RemoteStatus.Ok)
        {
            Release(buffer);
        }
        piece.Problem = read.Problem;
        piece.OnLoaded(status, status == RemoteStatus.Ok ? buffer : null);
    }

    private void Remove(LinkedListNode<RemotePiece> node)
    {
        Invariant.Assert(node.Value.Status != RemoteStatus.Loading);
        _pieces.Remove(node);
        _byAddress.Remove(node.Value.Address);
        SizeBytes -= BufferPool.CapacityFor(node.Value.Address.SizeBytes);
        if (node.Value.Buffer is { } buffer)
        {
            Release(buffer);
        }
    }

    private void Release(Lease buffer)
    {
        buffer.Release();
        BufferCount--;
    }
}

/// <summary>The reason for a download, which decides how much of the cache it may take.</summary>
internal enum PieceNeed
{
    Index,
    Block,

    /// <summary>A sequential reader will probably need the piece.</summary>
    Ahead,
}
