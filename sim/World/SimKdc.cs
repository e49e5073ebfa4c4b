using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using Testbed.Client;
using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// Issues and checks Kerberos tickets. A machine keeps a ticket for a few seconds or until a node refuses it,
/// and needs the KDC only for a new one. Tickets ignore wall clocks, so that clock faults cannot invalidate
/// them.
/// </summary>
internal sealed class SimKdc(World world)
{
    private const long TicketMs = 2_000;
    private const long SessionMs = 10_000;    // how long a ticket is still valid when a node sees it
    private const long CallMsMax = 3;

    private readonly Dictionary<(NodeId Client, string Host), Instant> _cachedUntil = [];
    private readonly Dictionary<NodeId, int> _outages = [];
    private long _keyCount;

    public List<KdcTrouble> Troubles { get; } = [];

    /// <summary>Learns until when a trouble keeps the first machine from the second.</summary>
    public Action<NodeId, NodeId, Instant>? Hindered { get; set; }

    /// <param name="user">The ticket's user.</param>
    /// <param name="isValid">False for tickets with an old key, which nodes must refuse.</param>
    public static TicketSource TicketsOf(string user, bool isValid) => (shard, host) =>
        ((SimShard)shard).World.Kdc.Issue(shard, host, $"{user} {(isValid ? "current" : "old")}");

    public static EngineOp<KerberosResult> Check(IShard shard, byte[] token) => After(
        shard,
        extraMs: 0,
        Encoding.UTF8.GetString(token).Split(' ') is [var user, "current", var host, var key]
            && host == SimNode.HostOf(shard.Id.Node)
            ? new KerberosResult(
                new SessionKey(key, isOfClient: false), []) { User = user, LeftMs = SessionMs }
            : KerberosResult.Failure("the ticket has an old key, or is for another host"));

    /// <summary>Whether the machine has met an outage that explains no earlier failed login.</summary>
    public bool TryTakeOutage(NodeId client) =>
        (_outages[client] = _outages.GetValueOrDefault(client) - 1) >= 0;

    private static EngineOp<KerberosResult> After(IShard shard, long extraMs, KerberosResult result)
    {
        var done = new EngineOp<KerberosResult>(shard);
        _ = Complete();
        return done;

        async EngineTask Complete()
        {
            await shard.Delay(extraMs + shard.Random("kerberos").Between(0, CallMsMax));
            done.Complete(result);
        }
    }

    private EngineOp<KerberosResult> Issue(IShard shard, string host, string owner)
    {
        var (client, key) = (shard.Id.Node, $"{++_keyCount}");
        var ticket = new KerberosResult(
            new SessionKey(key, isOfClient: true), Encoding.UTF8.GetBytes($"{owner} {host} {key}"))
        {
            OnRefused = () => _cachedUntil.Remove((client, host)),
        };
        if (world.Now < _cachedUntil.GetValueOrDefault((client, host)))
        {
            return After(shard, extraMs: 0, ticket);
        }
        if (Troubles is not [.., var trouble])
        {
            _cachedUntil[(client, host)] = world.Now.PlusMs(TicketMs);
            return After(shard, extraMs: 0, ticket);
        }
        var ms = Math.Min(shard.Random("kerberos").Between(0, trouble.ExtraMs), Limits.KerberosWaitMs);
        var server = world.Nodes.First(it => SimNode.HostOf(it.Id) == host).Id;
        Hindered?.Invoke(client, server, world.Now.PlusMs(ms + CallMsMax));
        if (!trouble.IsDead && ms < Limits.KerberosWaitMs)
        {
            shard.Trace.Mark("ticket-delayed");
            return After(shard, ms, ticket);
        }
        shard.Trace.Mark("ticket-unavailable");
        _outages[client] = _outages.GetValueOrDefault(client) + 1;
        return After(shard, ms, KerberosResult.Failure("the KDC has not answered", isTemporary: true));
    }

    /// <summary>Signs a message with a prefix that names the login and the sender's side.</summary>
    private sealed class SessionKey(string key, bool isOfClient) : IKerberosContext
    {
        private bool _isDisposed;

        public byte[] Wrap(ReadOnlySpan<byte> message) => [.. Signature(isOfClient), .. message];

        public byte[]? Unwrap(ReadOnlySpan<byte> message)
        {
            var signature = Signature(!isOfClient);
            return message.StartsWith(signature) ? message[signature.Length..].ToArray() : null;
        }

        public void Dispose() => _isDisposed = true;

        private byte[] Signature(bool ofClient)
        {
            Invariant.Assert(!_isDisposed);
            return Encoding.UTF8.GetBytes($"{key} {(ofClient ? "client" : "server")} ");
        }
    }
}

/// <summary>Requests to the KDC take up to this time longer, and then fail if it is dead.</summary>
internal sealed record KdcTrouble(bool IsDead, long ExtraMs);
