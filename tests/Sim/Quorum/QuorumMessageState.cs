using System;
using System.Collections.Immutable;
using System.Linq;
using System.Text;
using Testbed.Foundation;
using Testbed.Models.Quorum;

namespace Testbed.Tests.Sim.Quorum;

internal sealed record QuorumMessageState(QuorumState Quorum, ImmutableList<QuorumMessage> Messages)
{
    /// <summary>Its connections are gone: answers do not reach it, requests may have left.</summary>
    public QuorumMessageState Disconnect(NodeId node) => this with
    {
        Messages = [.. Messages
            .Where(message => message.To != node || message.IsRequest)
            .Select(message => message.From == node ? message with { IsAwaited = false } : message)],
    };

    /// <summary>Without regard to the order of messages. Numbers of nodes count here.</summary>
    public int Encode(Span<byte> bytes)
    {
        var nodes = Quorum.Nodes.Select(static node =>
            $"{node.Role} {node.Epoch} {node.Vote} {node.VoteGiven} {node.Flushed} {node.HighWatermark} "
            + $"{node.Votes.Bits} {string.Join(',', node.Reported)} {Text(node.Log)}");
        var messages = Messages.Select(static message =>
            $"{message.Kind} {message.From} {message.To} {message.Epoch} {message.HighWatermark} "
            + $"{message.IsAwaited} {Text(message.Log)}");
        var all = string.Join(';', nodes.Concat(messages.Order(StringComparer.Ordinal)));
        return Encoding.ASCII.GetBytes($"{all};{Text(Quorum.Committed)} {Quorum.CommittedIn}", bytes);
    }

    private static string Text(QuorumModelLog log) =>
        log.End == Offset.Zero ? "" : $"{Text(log.Before)}{log.Epoch}-{log.End},";
}
