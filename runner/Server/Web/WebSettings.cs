using System;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Net;
using Testbed.Node.Settings;
using Testbed.Operations;
using Testbed.Operations.Registry;

namespace Testbed.Server.Web;

/// <summary>The validated settings of a node's HTTP address.</summary>
/// <param name="Endpoint">The address to bind.</param>
/// <param name="IsHttps">True to use the certificate of <paramref name="Security"/>.</param>
/// <param name="Security">The Kafka listener whose authentication applies.</param>
internal sealed record WebSettings(IPEndPoint Endpoint, bool IsHttps, ListenerSecurity Security)
{
    /// <summary>True if the setting is missing. A port conflict then does not stop the node.</summary>
    public bool IsDefault { get; private init; }

    public bool HasConsole { get; private init; }

    public bool IsReadOnly { get; private init; }

    /// <summary>The advertised address of the listener. Port 0 stands for the bound port.</summary>
    public NetworkAddress Kafka { get; private init; }

    /// <summary>The position of the listener among the node's client listeners.</summary>
    public int ListenerIndex { get; private init; }

    public IReadOnlyList<string> AllowedHosts { get; private init; } = [];

    /// <summary>True if the listener lets any client do anything.</summary>
    public bool IsOpen => !Security.Protocol.UsesSasl() && !NeedsCertificate && !HasAuthorizer;

    public bool HasAuthorizer { get; private init; }

    public bool IsLoopback => IPAddress.IsLoopback(Endpoint.Address);

    public bool NeedsCertificate => NeedsCertificateNow ?? StartsWithCertificates(Security);

    /// <summary>The name of the setting that gives this address.</summary>
    internal string Name { get; private init; } = BrokerSettingTable.HttpListener;

    internal bool IsOnlyRegistry => Name != BrokerSettingTable.HttpListener;

    /// <summary>
    /// The registry follows the console unless it has a setting of its own. An upgrade therefore opens no
    /// address that an operator has closed.
    /// </summary>
    internal bool RegistryFollowsConsole =>
        !IsOnlyRegistry && Node?.Values.Get(Setting.Node.SchemaRegistry) is null;

    /// <summary>The mechanisms of SCRAM that any listener of the node offers.</summary>
    internal IEnumerable<ScramMechanism> ScramMechanisms => Node!.Security.Listeners
        .Where(static it => it.Protocol.UsesSasl())
        .SelectMany(static it => it.Mechanisms)
        .Select(ScramMechanism.Find)
        .OfType<ScramMechanism>();

    private bool? NeedsCertificateNow { get; init; }

    private NodeSettings? Node { get; init; }

    /// <summary>Returns null if the node has no HTTP address.</summary>
    /// <exception cref="CommandException">The setting is malformed or would weaken the listener.</exception>
    public static WebSettings? Read(NodeSettings node) => Read(node, BrokerSettingTable.HttpListener);

    /// <summary>Returns null if the schema registry has no address of its own.</summary>
    internal static WebSettings? ReadOfRegistry(NodeSettings node)
    {
        var name = Setting.Node.SchemaRegistryListener.Name;
        return node.Values.Text(name) is not { Length: > 0 } text || Read(node, name) is not { } read ? null
            : node.IsBroker ? read
            : throw Mistake(name, text, "only a broker serves the registry; remove the setting on this node");
    }

    private static WebSettings? Read(NodeSettings node, string name)
    {
        var text = node.Values.Text(name) is { Length: > 0 } given ? given : null;
        var listeners = node.IsBroker ? node.Listeners : node.ControllerListeners;
        var port = listeners[0].Address.Port is > 0 and var first ? first + RegistryTarget.ToHttpPort : 0;
        if (text is null ? port > IPEndPoint.MaxPort : text.ToLowerInvariant() is "none")
        {
            return null;
        }
        var (endpoint, isHttps, host) =
            text is null ? (new(IPAddress.Loopback, port), false, "localhost") : Parse(name, text);
        var settings = new WebSettings(endpoint, isHttps, node.Security.Of(listeners[0]))
        {
            HasAuthorizer = node.Security.HasAuthorizer,
            IsDefault = text is null,
            HasConsole = node.IsBroker && node.Values.Text(BrokerSettingTable.HttpConsole) != "off",
            IsReadOnly = node.Values.Text(BrokerSettingTable.HttpConsole) == "read-only",
            Name = name,
            Node = node,
            AllowedHosts =
            [
                .. node.Values.List(BrokerSettingTable.HttpHosts),
                .. node.AdvertisedListeners.Select(static it => it.Address.Host),
                host,
            ],
        }.WithStrictest(StartsWithCertificates, needsTls: false);
        var strictest = settings.Security;
        return isHttps && !strictest.Protocol.UsesTls()
            ? throw Mistake(
                name, text, "https needs a listener with SSL or SASL_SSL, whose certificate it uses")
            : !isHttps && strictest.Protocol.UsesTls() && !settings.IsLoopback
            ? throw Mistake(name, text, $"listener {strictest.Name} uses TLS, so use https outside loopback")
            : settings;
    }

    /// <summary>
    /// Whether a request may name this host. Another site could point a name of its own at this machine, and
    /// then use the console through a visitor's browser (DNS rebinding).
    /// </summary>
    public bool Allows(string host) =>
        IPAddress.TryParse(host, out _)
        || !host.Contains('.')
        || AllowedHosts.Any(it => it == "*" || it.Equals(host, StringComparison.OrdinalIgnoreCase));

    /// <summary>Chooses the listener again, because ssl.client.auth can change while the node runs.</summary>
    internal WebSettings Now(NodeHost host) => WithStrictest(host.NeedsCertificate, needsTls: IsHttps);

    private WebSettings WithStrictest(Func<ListenerSecurity, bool> needsCertificate, bool needsTls)
    {
        var node = Node!;
        var (index, strictest) = (node.IsBroker ? node.Listeners : node.ControllerListeners)
            .Select(node.Security.Of).Index()
            .Where(it => !needsTls || it.Item.Protocol.UsesTls())
            .MaxBy(it => Rank(node, it.Item, needsCertificate(it.Item)));
        return this with
        {
            Security = strictest,
            NeedsCertificateNow = needsCertificate(strictest),
            Kafka = (node.IsBroker ? node.AdvertisedListeners : node.AdvertisedControllers)[index].Address,
            ListenerIndex = index,
        };
    }

    private static bool StartsWithCertificates(ListenerSecurity listener) => listener.Protocol.UsesTls()
        && ListenerRestrictions.IsRequired(listener.Text(ListenerSecurity.ClientAuth));

    /// <summary>
    /// Orders listeners by strictness. Among PLAINTEXT listeners the one between brokers comes first, because
    /// a container often cannot reach the others. Secured listeners may differ in their users.
    /// </summary>
    private static (bool, bool, bool, bool, bool, bool) Rank(
        NodeSettings node, ListenerSecurity listener, bool needsCertificate) => (
        listener.Protocol.UsesSasl() && !listener.AcceptsUnsignedTokens,
        needsCertificate,
        listener.Protocol.UsesSasl(),
        listener.Protocol.UsesTls(),
        !listener.OffersOnlyKerberos,
        listener.Protocol == SecurityProtocol.Plaintext && listener.Name == node.Security.InterBroker?.Name);

    private static (IPEndPoint Endpoint, bool IsHttps, string Host) Parse(string name, string text)
    {
        if (Listener.TryParse(text.TrimEnd('/')) is not { Name: "HTTP" or "HTTPS" } parsed)
        {
            throw Mistake(name, text, "give http://HOST:PORT, https://HOST:PORT or none");
        }
        var (host, port) = (parsed.Address.Host, parsed.Address.Port);
        try
        {
            var address = host == "" ? (Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any)
                : IPAddress.TryParse(host, out var literal) ? literal
                : Dns.GetHostAddresses(host).OrderBy(static it => it.AddressFamily).First();
            return (new IPEndPoint(address, port), parsed.Name == "HTTPS", host);
        }
        catch (Exception error) when (error is SocketException or ArgumentException)
        {
            // DNS may be down only briefly, so this is no mistake of usage.
            throw new CommandException(
                $"{name}={text}: the host is unknown; use an address of this machine");
        }
    }

    private static CommandException Mistake(string name, string? text, string fix) =>
        new($"{name}={text}: {fix}", ExitCode.Usage);
}
