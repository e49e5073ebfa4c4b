using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Authorization;
using Testbed.Node.Controller;
using Testbed.Node.Metadata;
using Testbed.Node.Quorum;
using Testbed.Node.Settings;

namespace Testbed.Node.Serving;

/// <summary>
/// The security state of a node: its authorizer, its users and its own credentials. It follows the metadata,
/// which contains ACLs, SCRAM credentials and changed keystores.
/// </summary>
internal sealed class NodeSecurity : IMetadataWatcher
{
    private readonly NodeContext _node;
    private readonly ISecurityProvider? _provider;
    private MetadataQuorum? _quorum;
    private Offset _logEndAtStart;
    private SecurityImage? _startImage = new();    // null once the metadata log is replayed
    private object? _configured;                   // the dynamic config that the provider has seen

    public NodeSecurity(NodeContext node, ISecurityProvider? provider)
    {
        (_node, _provider) = (node, provider);
        var settings = node.Settings.Security;
        Authorizer = !settings.HasAuthorizer ? null : new Authorizer(
            settings, () => _startImage is null ? Users.AccessControlEntries : null, node.Shard.Trace)
        {
            KeptTable = () => node.Image.Acls,
            GrantsRanges = () => MetadataVersions.LevelOf(node.Image) >= MetadataVersions.WithAddressRanges,
        };
        Tokens = new DelegationTokens(node.Shard, node.Settings.Values);
        FailedLogins = new FailedLogins(node.Shard);
        (ToBrokers, ToControllers) = (Outgoing(settings.InterBroker), Outgoing(settings.Controller));
        string?[] ownUsers = [ToBrokers.Sasl?.User, ToControllers.Sasl?.User];
        Deletions = new UserDeletions([.. ownUsers.OfType<string>()]);
        _configured = OwnConfig;
        node.Metadata.Watch(this);
    }

    /// <summary>Null unless authorizer.class.name is set.</summary>
    public Authorizer? Authorizer { get; }

    public DelegationTokens Tokens { get; }

    public FailedLogins FailedLogins { get; }

    public UserDeletions Deletions { get; }

    public ConnectionSecurity ToBrokers { get; }

    public ConnectionSecurity ToControllers { get; }

    /// <summary>
    /// The credentials that logins are checked against. Until the metadata log is replayed they are those on
    /// the disk, committed or not, because controllers must log in before they can commit.
    /// </summary>
    public SecurityImage Users => _startImage ?? _node.Image.Security;

    public ISecurityProvider Provider =>
        _provider ?? throw new InvariantException("TLS and OAUTHBEARER need a security provider");

    public IKerberosProvider Kerberos =>
        _provider as IKerberosProvider ?? throw new InvariantException("GSSAPI needs a NodeHost");

    /// <summary>False while <see cref="Users"/> may lack credentials that the cluster has.</summary>
    public bool IsCaughtUp => _startImage is null;

    /// <summary>The broker's dynamic config, which can name keystores.</summary>
    public ImmutableSortedDictionary<string, string> OwnConfig =>
        _node.Image.Configs(BrokerConfigs.ResourceOf(_node.Settings.NodeId));

    public void OnOpened(MetadataQuorum quorum)
    {
        (_quorum, _logEndAtStart) = (quorum, quorum.LogEnd);
        var image = new MetadataImage();
        foreach (var record in quorum.StoredCredentials)
        {
            MetadataReplay.Apply(image, record);
        }
        _startImage = image.Security;
    }

    /// <summary>
    /// Called when the broker has caught up with the controller, before it serves requests.
    /// </summary>
    public void OnCaughtUp()
    {
        _startImage = null;
        Deletions.OnChanged(Users);
    }

    public void OnChanged(IReadOnlyCollection<Uuid> topics)
    {
        if (_startImage is not null && _quorum is not null && IsReplayed(_quorum))
        {
            OnCaughtUp();
        }
        Deletions.OnChanged(Users);
        if (_provider is not null && !ReferenceEquals(_configured, OwnConfig))
        {
            _configured = OwnConfig;
            _provider.Reconfigure(OwnConfig, isTrial: false);    // the provider reports a failure itself
        }
    }

    /// <summary>
    /// Returns why the broker could not use its dynamic config after these changes, or null.
    /// </summary>
    public string? TryConfig(IEnumerable<(string Name, string? Value)> changes) => _provider?.Reconfigure(
        changes.Aggregate(OwnConfig, static (config, change) =>
            change.Value is null ? config.Remove(change.Name) : config.SetItem(change.Name, change.Value)),
        isTrial: true);

    private bool IsReplayed(MetadataQuorum quorum) =>
        _node.Metadata.Controller != NodeId.None
        && _node.Image.FeatureLevel(Features.MetadataVersion) > 0
        && _node.Image.AppliedEnd >= quorum.HighWatermark
        && _node.Image.AppliedEnd >= Offset.Min(_logEndAtStart, quorum.LogEnd);

    private ConnectionSecurity Outgoing(ListenerSecurity? listener) => new()
    {
        Watcher = FailedLogins,
        Tls = listener?.Protocol.UsesTls() == true ? Provider.TlsOf(listener) : null,
        Sasl = OwnCredentials.Of(listener, _provider),
    };
}
