using System.Collections.Generic;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Authorization;
using Testbed.Node.Controller;
using Testbed.Node.Settings;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>The host of an ACL must have its effect, or cause an error or a warning.</summary>
public sealed class AclHostTests
{
    private readonly ControllerBench _bench = new();
    private readonly Prng _ids = new(1);

    [Theory]
    [InlineData("10.0.0.*")]
    [InlineData("10.0.0.1:9092")]
    [InlineData("010.0.0.1")]
    [InlineData("10.1")]
    [InlineData("localhost")]
    [InlineData("")]
    [InlineData("0.0.0.0")]
    [InlineData("::")]
    public void A_host_that_no_client_has_cannot_be_denied(string host)
    {
        Assert.Equal(ErrorCode.InvalidRequest, Create(host, AclPermission.Deny));
        Assert.Empty(_bench.Records);
        Assert.Equal(ErrorCode.None, Create(host, AclPermission.Allow));
    }

    [Theory]
    [InlineData("*", "10.0.0.1")]
    [InlineData("10.0.0.1", "10.0.0.1")]
    [InlineData("10.0.0.1", "::ffff:10.0.0.1")]
    [InlineData("::FFFF:a00:1", "10.0.0.1")]
    [InlineData("64:ff9b::10.0.0.1", "64:ff9b::a00:1")]
    [InlineData("[::1]", "::1")]
    public void An_accepted_host_is_denied_in_each_notation(string host, string peer)
    {
        Assert.Equal(ErrorCode.None, Create(host, AclPermission.Deny));

        var found = new AclIndex(_bench.Image.Security.AccessControlEntries.Values)
            .Find(Requester.Of("ann", peer), AclOperation.Read, AclResource.Topic, "t");

        Assert.Equal(AclIndex.Finding.Denied, found);
    }

    [Fact]
    public void A_stored_rule_without_an_effect_loads_with_one_warning()
    {
        Store("10.0.0.*", AclPermission.Deny);
        var lines = new List<string>();
        var authorizer = NewAuthorizer(lines);

        var first = authorizer.Index;
        Assert.Equal(ErrorCode.None, Create("10.0.0.*", AclPermission.Deny));
        Create("10.0.0.1", AclPermission.Deny);

        Assert.NotSame(first, authorizer.Index);
        Assert.Contains("10.0.0.*", Assert.Single(lines));
    }

    [Theory]
    [InlineData("10.0.0.0/8", "10.255.255.255", "11.0.0.0")]
    [InlineData("10.1.2.77/23", "10.1.2.0", "10.1.1.255")]
    [InlineData("10.0.0.1/32", "::ffff:10.0.0.1", "10.0.0.0")]
    [InlineData("0.0.0.0/0", "255.0.0.1", "::1")]
    [InlineData("2001:DB8::/33", "2001:db8:7fff::1", "2001:db8:8000::")]
    [InlineData("::/0", "fe80::1%2", "10.0.0.1")]
    public void A_range_needs_its_level_and_has_exactly_its_addresses(
        string range, string inside, string outside)
    {
        Assert.Equal(ErrorCode.UnsupportedVersion, Create(range, AclPermission.Allow));
        Assert.Equal(ErrorCode.UnsupportedVersion, Create(range, AclPermission.Deny));
        Assert.Null(Raise(32));
        var authorizer = NewAuthorizer([]);

        Create(range, AclPermission.Allow);
        Assert.Equal((true, false), (MayRead(authorizer, inside), MayRead(authorizer, outside)));

        Create("*", AclPermission.Allow);
        Create(range, AclPermission.Deny);
        Assert.Equal((false, true), (MayRead(authorizer, inside), MayRead(authorizer, outside)));
    }

    [Fact]
    public void A_malformed_range_is_refused()
    {
        string[] hosts =
            ["", "10.0.0.0/", "10.0.0.0/33", "10.0/8", "::/-1", "::/129", "::ffff:10.0.0.0/8", "a/8/8"];
        Raise(32);

        Assert.All(hosts, it => Assert.Equal(ErrorCode.InvalidRequest, Create(it, AclPermission.Allow)));
    }

    [Fact]
    public void A_range_of_an_earlier_release_grants_nothing_and_blocks_its_level()
    {
        var warnings = new List<string>();
        var (stored, authorizer) = (Store("10.0.0.0/8", AclPermission.Allow), NewAuthorizer(warnings));

        Assert.Null(Raise(31));
        Assert.Contains("from 10.0.0.0/8", Raise(33));
        Assert.False(MayRead(authorizer, "10.0.0.1"));
        Assert.Contains("early-address-range", Assert.Single(warnings));

        Append(new RemoveAccessControlEntryRecord { Id = stored.Id });
        Assert.Null(Raise(33));
    }

    [Fact]
    public void A_stored_range_grants_once_Kafka_has_raised_the_level()
    {
        Store("10.0.0.0/8", AclPermission.Allow);
        var authorizer = NewAuthorizer([]);
        Assert.False(MayRead(authorizer, "10.0.0.1"));

        Append(new FeatureLevelRecord { Name = Features.MetadataVersion, FeatureLevel = 32 });

        Assert.True(MayRead(authorizer, "10.0.0.1"));
    }

    [Fact]
    public void A_stored_range_denies_at_every_level()
    {
        Create("*", AclPermission.Allow);
        Store("10.0.0.0/8", AclPermission.Deny);

        Assert.False(MayRead(NewAuthorizer([]), "10.0.0.1"));
        Assert.Null(Raise(33));
    }

    private static bool MayRead(Authorizer authorizer, string peer) =>
        authorizer.Allows(Requester.Of("ann", peer), AclOperation.Read, AclResource.Topic, "t");

    private Authorizer NewAuthorizer(List<string> warnings)
    {
        var node = new NodeBench(1);
        node.World.Trace.ReadLines(warnings.Add, TraceDetail.Facts);
        return new(
            NodeSettingsReader.Read([], "n1").Settings!.Security,
            () => _bench.Image.Security.AccessControlEntries,
            node.ClientShard.Trace)
        {
            GrantsRanges = () => _bench.Image.FeatureLevel(Features.MetadataVersion) >= 32,
        };
    }

    private void Append(IMetadataRecord record) => _bench.Decide(draft =>
    {
        draft.Add(record);
        return true;
    });

    private string? Raise(short level) => _bench.Decide(draft => FeatureUpdates.Respond(
        draft,
        new() { FeatureUpdates = [new() { Feature = Features.MetadataVersion, MaxVersionLevel = level }] },
        default)).ErrorMessage;

    /// <summary>Stores an ACL without the checks of this release.</summary>
    private AccessControlEntryRecord Store(string host, AclPermission permission)
    {
        var stored = new AccessControlEntryRecord
        {
            Id = _ids.NextUuid(),
            ResourceType = (sbyte)AclResource.Topic,
            ResourceName = "t",
            PatternType = (sbyte)AclPattern.Literal,
            Principal = "User:*",
            Host = host,
            Operation = (sbyte)AclOperation.Read,
            PermissionType = (sbyte)permission,
        };
        Append(stored);
        return stored;
    }

    private ErrorCode Create(string host, AclPermission permission)
    {
        var creation = new CreateAclsRequestAclCreation
        {
            ResourceType = (sbyte)AclResource.Topic,
            ResourceName = "t",
            ResourcePatternType = (sbyte)AclPattern.Literal,
            Principal = "User:*",
            Host = host,
            Operation = (sbyte)AclOperation.Read,
            PermissionType = (sbyte)permission,
        };
        return _bench.Decide(draft => AclRequests.Respond(draft, new() { Creations = [creation] }, _ids))
            .Results[0].ErrorCode;
    }
}
