using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;

namespace Testbed.Node.Settings;

/// <summary>
/// Finds a controller listener that lets others past the logins of a broker. Its peers can act as a node:
/// they can read the credentials, and add users and ACLs.
/// </summary>
/// <remarks>
/// The settings of a broker do not show whether a separate controller asks for certificates. The broker's
/// registration therefore says that it needs closed controllers, and an open one refuses it.
/// </remarks>
internal static class OpenControllers
{
    public static string Advice =>
        "Give it SASL or ssl.client.auth=required, or bind it to 127.0.0.1 on a single machine. If only the "
        + $"nodes can reach it, set {Setting.Controller.NetworkIsPrivate.Name}=true";

    /// <summary>Whether the clients of this broker must log in, and no setting waives the rule.</summary>
    public static bool NeedsClosed(NodeSettings node) =>
        NeedsClosed(node.Values, node.Security, node.Listeners);

    /// <summary>Whether this node has an open controller listener, and no setting waives the rule.</summary>
    public static bool HasOpen(NodeSettings node) => !node.Values.Get(Setting.Controller.NetworkIsPrivate)
        && node.ControllerListeners.Any(it => IsOpen(node.Security.Of(it), it.Address));

    /// <param name="values">The node's settings.</param>
    /// <param name="security">Their security rules.</param>
    /// <param name="brokers">The listeners for clients and other brokers.</param>
    /// <param name="own">This node's controller listeners.</param>
    /// <param name="quorum">The addresses at which this node finds the controllers.</param>
    public static string? Problem(
        SettingValues values,
        SecuritySettings security,
        List<Listener> brokers,
        List<Listener> own,
        IEnumerable<NetworkAddress> quorum)
    {
        var open = own.Count > 0
            ? own.Where(it => IsOpen(security.Of(it), it.Address)).Select(security.Of).FirstOrDefault()
            : security.Controller is { Protocol: SecurityProtocol.Plaintext } other
                && quorum.Any(it => IsOpen(other, it)) ? other : null;
        return open is null || !NeedsClosed(values, security, brokers)
            ? null
            : $"clients must log in, but whoever reaches the controller listener {open.Name} can act as a "
                + $"node. {Advice}";
    }

    private static bool NeedsClosed(
        SettingValues values, SecuritySettings security, IReadOnlyList<Listener> brokers) =>
        !values.Get(Setting.Controller.NetworkIsPrivate)
        && brokers.Any(it => NeedsLogin(security.Of(it)))
        && !brokers.Any(it => IsOpen(security.Of(it), it.Address));

    private static bool IsOpen(ListenerSecurity listener, NetworkAddress address) =>
        !NeedsLogin(listener) && !OwnController.IsLoopback(address.Host);

    private static bool NeedsLogin(ListenerSecurity listener) => listener.Protocol.UsesSasl()
        || (listener.Protocol.UsesTls()
            && ListenerRestrictions.IsRequired(listener.Text(ListenerSecurity.ClientAuth)));
}
