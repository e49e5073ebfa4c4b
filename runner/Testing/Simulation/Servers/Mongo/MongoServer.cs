using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Bridges one simulated address to a real MongoDB, as the primary of a replica set.</summary>
internal sealed class MongoServer(ProcessHost host, ListenAddress? address)
    : BridgedServer(host, ServerProduct.Mongo, address), IRequestFramer
{
    private RealMongo? _real;

    public RealMongo Real => _real!;

    public MongoEngine Engine => field ??= new MongoEngine(Real, this, Wake);

    public MongoWords Words => field ??= new MongoWords(Engine.Cursors);

    public MongoFaults Faults => field ??= new MongoFaults(Engine.Transactions, this);

    public PartialWrites PartialWrites => field ??= new PartialWrites(Engine, Random("mongo failures"));

    public UpsertRaces Upserts => field ??= new UpsertRaces(Real, Host);

    /// <summary>The sessions whose commands wait for a transaction or a change, the oldest first.</summary>
    public List<MongoSession> Waiting { get; } = [];

    /// <summary>A transaction outlives its client's connections and its process.</summary>
    public override bool HasOrphans => base.HasOrphans
        || Engine.Transactions.Open.Exists(static one => !one.Client.Calls.IsLive || one.ConflictCount > 0);

    /// <summary>Starts or finds the real server. Call it outside the fiber.</summary>
    public void Open()
    {
        var shared = BridgedServers.Of(Host.Parts).Variable(MongoLauncher.Variable);
        _real = new RealMongo(MongoLauncher.Rent(shared));
        try
        {
            _real.Open();
        }
        catch (IOException error) when (_real.IsShared)
        {
            throw new InvalidOperationException(
                $"The MongoDB in {MongoLauncher.Variable} cannot be used. {error.Message}", error);
        }
    }

    /// <summary>A connection has no state of its own, so one framer serves all.</summary>
    public override IRequestFramer NewFramer() => this;

    public override void Dispose() => _real?.Dispose();

    BridgedRequest? IRequestFramer.Take(ByteQueue bytes)
    {
        if (MongoMessage.Take(bytes) is not { } message)
        {
            return null;
        }
        var command = new MongoCommand(message.Body);
        return new MongoRequest(message, command)
        {
            Refusal = MongoRefusals.Of(command, Real.IsShared), Access = Words.AccessOf(command),
        };
    }

    protected override BridgedSession NewSession(BridgedPeer peer) => new MongoSession(this, peer);

    /// <summary>The results of retryable writes and commits are stored, so they survive.</summary>
    protected override void OnRestart()
    {
        Engine.Transactions.Open.ToList().ForEach(Engine.Transactions.Abort);
        Engine.Cursors.CloseAll();
    }

    private void Wake()
    {
        if (Waiting.Count > 0)
        {
            After(0, () => Waiting.ToList().ForEach(static session => session.TryAgain()));
        }
    }
}

/// <summary>One command of a program.</summary>
internal sealed class MongoRequest(MongoMessage message, MongoCommand command) : BridgedRequest
{
    public MongoMessage Message => message;

    public MongoCommand Command => command;

    public override bool IsWork =>
        command.Kind is not (MongoCommandKind.Local or MongoCommandKind.Close or MongoCommandKind.Abort);
}
