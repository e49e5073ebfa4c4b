using System.Collections.Generic;
using System.Threading.Tasks;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>Starts and stops a node's network shards. The failure of one stops the main shard.</summary>
internal sealed class NetworkShards(ShardHost main, ShardOptions options)
{
    private readonly List<ShardHost> _shards = [];

    public ShardHost Start()
    {
        Invariant.Assert(main.IsOnShard);
        var shard = new ShardHost(options with
        {
            Id = main.Id with { Index = _shards.Count + 1 },
            LogDirectories = [],
            Trace = new ForwardedTrace(main),
        });
        _shards.Add(shard);
        shard.Start(static _ => { });
        _ = Watch(shard);
        return shard;
    }

    /// <summary>
    /// Waits until no network shard uses a file. Each stops after its earlier messages, so that it closes the
    /// sockets that they carry.
    /// </summary>
    public void Stop()
    {
        _shards.ForEach(static shard => shard.Post(shard.Stop));
        _shards.ForEach(static shard => shard.Completion.Wait());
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
