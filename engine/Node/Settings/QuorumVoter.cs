using System;
using System.Globalization;
using Testbed.Foundation;

namespace Testbed.Node.Settings;

/// <summary>One entry of controller.quorum.voters: id@host:port.</summary>
public sealed record QuorumVoter(NodeId Node, NetworkAddress Address)
{
    /// <summary>Parses one entry; returns null if it is malformed.</summary>
    public static QuorumVoter? TryParse(string text)
    {
        var at = text.IndexOf('@', StringComparison.Ordinal);
        var isId = int.TryParse(
            text.AsSpan(0, Math.Max(at, 0)), NumberStyles.None, CultureInfo.InvariantCulture, out var id);
        var listener = Listener.TryParse($"CONTROLLER://{Listener.WithoutName(text[(at + 1)..])}");
        return isId && listener is { Address.Port: > 0 }
            ? new QuorumVoter(new NodeId(id), listener.Address)
            : null;
    }
}
