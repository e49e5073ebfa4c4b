using System;
using System.Collections.Generic;
using System.ComponentModel;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>Starts and stops a node's network shards. The failure of one stops the main shard.</summary>
internal sealed class NetworkShards(ShardHost main, ShardOptions options)
{
    private volatile ShardHost[] _shards = [];
    private bool _isRefused;

    /// <summary>Any thread may read this.</summary>
    public IReadOnlyList<ShardHost> Started => _shards;

    /// <summary>The size of the shards' buffers. It is an estimate, because they keep running.</summary>
    public long BufferBytes => _shards.Sum(static shard => ((BufferPool)shard.Buffers).AllocatedBytes);

    /// <summary>Returns null if the system refuses a descriptor or a thread.</summary>
    public ShardHost? Start()
    {
        Invariant.Assert(main.IsOnShard);
        try
        {
            return !_isRefused && main.Descriptors.HasOneForFile() ? StartThread() : null;
        }
        catch (Exception error) when (error is Win32Exception or OutOfMemoryException)
        {
            _isRefused = true;
            return null;
        }
    }

    /// <summary>
    /// Waits until no network shard uses a file, and closes the sockets that were between two shards.
    /// </summary>
    public void Stop()
    {
        // The second post comes after the writes of the last batch, which the shard has queued by then.
        Array.ForEach(_shards, static shard => shard.Post(() => shard.Post(shard.Stop)));
        Array.ForEach(_shards, static shard => shard.Completion.Wait());
        foreach (var shard in _shards.Length == 0 ? [] : _shards.Append(main))
        {
            foreach (var departed in ((SocketNetwork)shard.Network).Departed.Keys)
            {
                departed.Dispose();
            }
        }
    }

    private ShardHost StartThread()
    {
        var shard = new ShardHost(options with
        {
            Id = main.Id with { Index = _shards.Length + 1 },
            LogDirectories = [],
            RetainedBufferBytesMax =
                Math.Min(NetLimits.NetworkShardRetainedBytes, options.Memory.CacheBytes / main.CoreCount),
            Trace = new ForwardedTrace(main),
        });
        shard.Start(static _ => { });
        _shards = [.. _shards, shard];
        _ = Watch(shard);
        return shard;
    }

    private async Task Watch(ShardHost shard)
    {
        if (await shard.Completion.ConfigureAwait(false) is { } error)
        {
            main.Fail(error);
        }
    }

    /// <summary>Listeners expect all events on the main shard's thread.</summary>
    private sealed class ForwardedTrace(ShardHost main) : ITrace
    {
        public bool IsListening => true;

        public void Emit<T>(in T happened)
            where T : struct, ITraceEvent
        {
            var copy = happened;
            main.Post(() => main.Trace.Emit(copy));
        }

        public void Mark(string name) => main.Post(() => main.Trace.Mark(name));
    }
}
