using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Followers;
using Testbed.Node.Metadata;
using Testbed.Wire;

namespace Testbed.Sim.Faults;

/// <summary>Watches the network for the messages that faults wait for.</summary>
/// <remarks>
/// Brokers wrap requests to the active controller in Envelope requests (KIP-590). A trace event announces the
/// inner request, so that faults can match its API.
/// </remarks>
internal sealed class MessageHolds(FaultInjector scene) : IMessageWatcher, IOracle
{
    private readonly List<Waiting> _waiting = [];
    private readonly SortedDictionary<int, NodeId?> _joiners = [];    // by leader
    private readonly SortedDictionary<int, ApiKey> _enveloped = [];    // API in each sender's next envelope
    private readonly Dictionary<long, ApiKey> _wrapped = [];            // by the number of the envelope
    private readonly List<(string Event, Action Then)> _awaited = [];

    public void Add(IMessageHold fault) => _waiting.Add(new Waiting(fault));

    /// <summary>Runs an action at the next trace event with this name.</summary>
    public void OnNext(string name, Action then) => _awaited.Add((name, then));

    /// <summary>
    /// Returns the follower that the leader last asked to add to an ISR; null if its last request adds none.
    /// </summary>
    public NodeId? JoinerOf(NodeId leader) => _joiners.GetValueOrDefault(leader.Value);

    AppendEvents IOracle.Reads => AppendEvents.None;

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        for (var index = _awaited.Count - 1; index >= 0; index--)
        {
            if (_awaited[index].Event == happened.Name)
            {
                _awaited[index].Then();
                _awaited.RemoveAt(index);
            }
        }
        if (happened is IsrChangeRequested change)
        {
            var inSync = world.Node(node).View?.Find(change.Partition)?.InSync.Split(',') ?? [];
            var joiner = change.Isr.Split(',').Except(inSync).FirstOrDefault();
            _joiners[node.Value] = joiner is null
                ? null
                : new NodeId(int.Parse(joiner, CultureInfo.InvariantCulture));
        }
        if (happened is IsrChangeRequested or BrokerRegistering)
        {
            _enveloped[node.Value] = happened is BrokerRegistering
                ? ApiKey.BrokerRegistration
                : ApiKey.AlterPartition;
        }
    }

    public void OnSent(World world, in NetworkMessage sent)
    {
        var isKnown = sent is { Api: ApiKey.Envelope, IsResponse: false }
            && _enveloped.ContainsKey(sent.From.Value);
        var message = isKnown ? sent with { Api = _enveloped[sent.From.Value] } : sent;
        if (isKnown)
        {
            _enveloped.Remove(sent.From.Value);
            _wrapped[sent.Number] = message.Api;
        }
        else if (_wrapped.Remove(sent.RequestNumber, out var api))
        {
            message = sent with { Api = api };
        }
        for (var index = _waiting.Count - 1; index >= 0; index--)
        {
            if (_waiting[index].IsNow(in message))
            {
                var fault = _waiting[index].Fault;
                _waiting.RemoveAt(index);
                fault.Hold(scene, in message);
            }
        }
    }

    public void OnReceived(World world, in NetworkMessage message, Instant leftAt)
    {
        // OnSent has already scheduled everything that happens around the delivery.
    }

    private sealed class Waiting(IMessageHold fault)
    {
        private int _seen;

        public IMessageHold Fault => fault;

        public bool IsNow(in NetworkMessage message) => fault.IsWanted(message) && _seen++ == fault.Skip;
    }
}

/// <summary>A fault that waits for a particular network message and then delays it.</summary>
internal interface IMessageHold
{
    /// <summary>The number of matching messages that pass first.</summary>
    int Skip { get; }

    /// <summary>Whether the message is of the kind that the fault waits for.</summary>
    bool IsWanted(in NetworkMessage message);

    /// <summary>Called once, when the message has left its sender and before any of it arrives.</summary>
    void Hold(FaultInjector scene, in NetworkMessage message);
}
