using System.Net.Security;

namespace Testbed.Testing;

/// <summary>Holds what the proxies of one cluster share.</summary>
/// <param name="Rules">The faults for requests.</param>
internal sealed record ProxyOptions(RequestRules Rules)
{
    /// <summary>If set, clients use TLS. It ends at the proxy, because the rules read the requests.</summary>
    public SslStreamCertificateContext? Certificate { get; init; }

    /// <summary>Whether the brokers demand a login.</summary>
    public bool HasSasl { get; init; }

    /// <inheritdoc cref="TestClusterOptions.SyncTopicCreation"/>
    public bool SyncTopicCreation { get; init; }

    /// <summary>Null if nobody will ask for a report.</summary>
    public TrafficJournal? Journal { get; init; }

    /// <summary>Null if nobody will wait for a group.</summary>
    public ConsumerPositions? Positions { get; init; }

    /// <inheritdoc cref="Positions"/>
    public MemberTraffic? Members { get; init; }
}
