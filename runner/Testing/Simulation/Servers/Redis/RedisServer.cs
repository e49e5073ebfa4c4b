using System;
using System.IO;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>The bridge to a real Redis, which it rents for one run.</summary>
internal sealed class RedisServer : BridgedServer, IRedisClock
{
    private readonly ServerLease? _lease;
    private readonly RedisStore? _store;

    /// <param name="host">The test's host.</param>
    /// <param name="address">The address that programs use; null for any.</param>
    public RedisServer(ProcessHost host, ListenAddress? address)
        : base(host, ServerProduct.Redis, address)
    {
        _lease = Fiber.AwaitServer(RedisLauncher.Rent);
        try
        {
            _store = new RedisStore(_lease.Address);
        }
        catch (IOException error)
        {
            var source = _lease.Address.IsPrivate ? "" : $", which {RedisLauncher.Variable} names,";
            throw new InvalidOperationException(
                $"The Redis at {_lease.Address}{source} cannot be used: {error.Message}", error);
        }
        Engine = new RedisEngine(_store, this, Random("redis"));
    }

    public RedisEngine Engine { get; }

    public override IRequestFramer NewFramer() => new RedisFramer();

    public override void Dispose()
    {
        Sessions.ForEach(static one => ((RedisSession)one).Dispose());
        var isClean = false;
        try
        {
            _store?.Clear();
            isClean = _store is not null;
        }
        catch (IOException)
        {
            // The run has reported the broken server. On a shared one, a later run removes the keys.
        }
        _store?.Dispose();
        if (!isClean)
        {
            _lease?.Discard();
        }
        _lease?.Dispose();
    }

    protected override BridgedSession NewSession(BridgedPeer peer) => new RedisSession(this, peer);

    protected override void OnRestart() => Engine.Restart();
}
