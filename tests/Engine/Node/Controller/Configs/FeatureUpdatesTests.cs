using System;
using System.Linq;
using Testbed.Node.Controller;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

public sealed class FeatureUpdatesTests
{
    private const sbyte Upgrade = 1;
    private const sbyte SafeDowngrade = 2;

    private readonly ControllerBench _bench = new(brokers: 2, elrVersion: 0);

    [Fact]
    public void A_level_is_finalized_when_all_can_work_at_it()
    {
        Assert.Equal(ErrorCode.None, Update("transaction.version", 2, Upgrade));
        Assert.Equal(2, _bench.Image.FeatureLevel("transaction.version"));

        var old = _bench.Registration(3);
        old.Features.RemoveAll(static feature => feature.Name == "group.version");
        _bench.Register(old);
        Assert.Equal(ErrorCode.InvalidUpdateVersion, Update("group.version", 1, Upgrade));
    }

    [Fact]
    public void Controllers_have_a_say_too()
    {
        _bench.Decide(static draft => ControllerRegistration.Respond(
            draft, new ControllerRegistrationRequest { ControllerId = 9 }));

        Assert.Equal(ErrorCode.InvalidUpdateVersion, Update("transaction.version", 2, Upgrade));
    }

    [Fact]
    public void Repeated_entries_do_not_multiply_the_work()
    {
        var controller = new ControllerRegistrationRequest { ControllerId = 9 };
        controller.Features.AddRange(Enumerable.Range(0, 2_000).Select(static number =>
            new ControllerRegistrationRequestFeature { Name = $"feature-{number}" }));
        controller.Features.Add(new() { Name = "transaction.version", MaxSupportedVersion = 2 });
        _bench.Decide(draft => ControllerRegistration.Respond(draft, controller));
        var entry = new UpdateFeaturesRequestFeatureUpdateKey
        {
            Feature = "transaction.version",
            MaxVersionLevel = 2,
            UpgradeType = Upgrade,
        };
        var request = new UpdateFeaturesRequest { FeatureUpdates = [.. Enumerable.Repeat(entry, 2_000)] };

        var before = GC.GetAllocatedBytesForCurrentThread();
        var response = _bench.Decide(draft => FeatureUpdates.Respond(draft, request, default));
        Assert.Equal(ErrorCode.None, response.ErrorCode);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 16 << 20);
    }

    [Fact]
    public void Going_down_must_be_meant()
    {
        Update("transaction.version", 2, Upgrade);

        Assert.Equal(ErrorCode.InvalidUpdateVersion, Update("transaction.version", 1, Upgrade));
        Assert.Equal(ErrorCode.None, Update("transaction.version", 1, SafeDowngrade));
        Assert.Equal(ErrorCode.InvalidUpdateVersion, Update(Features.MetadataVersion, 29, SafeDowngrade));
    }

    [Fact]
    public void All_features_of_a_request_are_updated_or_none()
    {
        var response = _bench.Decide(static draft => FeatureUpdates.Respond(draft, new UpdateFeaturesRequest
        {
            FeatureUpdates =
            [
                new UpdateFeaturesRequestFeatureUpdateKey { Feature = "group.version", MaxVersionLevel = 1 },
                new UpdateFeaturesRequestFeatureUpdateKey { Feature = "no.version", MaxVersionLevel = 1 },
            ],
        }, default));

        Assert.Equal(ErrorCode.InvalidUpdateVersion, response.ErrorCode);
        Assert.Empty(_bench.Records);
    }

    [Fact]
    public void Elr_comes_and_goes_without_a_partition_losing_its_last_replica()
    {
        _bench.Create("t", [1]);
        Update(Features.EligibleLeaderReplicas, 1, Upgrade);
        Assert.Equal("1", _bench.Image.Configs(ConfigResource.Cluster)["min.insync.replicas"]);
        _bench.Kill(1);
        Assert.Equal("-1 isr  elr 1 last 1", _bench.State());

        Update(Features.EligibleLeaderReplicas, 0, SafeDowngrade);
        Assert.Equal("-1 isr 1", _bench.State());

        _bench.Restart(1, wasClean: true);
        Assert.Equal("1 isr 1", _bench.State());
    }

    [Fact]
    public void The_quorums_own_version_goes_up_unless_something_is_in_its_way()
    {
        const string Feature = Features.KraftVersion;
        Assert.Equal(ErrorCode.None, Update(Feature, 1, Upgrade));
        Assert.Empty(_bench.Records);
        Assert.Equal(ErrorCode.None, Update(Feature, 1, Upgrade, new QuorumLevel(1, "no")));

        Assert.Equal(ErrorCode.InvalidUpdateVersion, Update(Feature, 2, Upgrade));
        Assert.Equal(ErrorCode.InvalidUpdateVersion, Update(Feature, 1, Upgrade, new QuorumLevel(0, "no")));
        Assert.Equal(
            ErrorCode.InvalidUpdateVersion, Update(Feature, 0, SafeDowngrade, new QuorumLevel(1, null)));
    }

    private ErrorCode Update(string feature, short level, sbyte type, QuorumLevel quorum = default) =>
        _bench.Decide(draft => FeatureUpdates.Respond(draft, new UpdateFeaturesRequest
        {
            FeatureUpdates =
            [
                new UpdateFeaturesRequestFeatureUpdateKey
                {
                    Feature = feature,
                    MaxVersionLevel = level,
                    UpgradeType = type,
                },
            ],
        }, quorum)).ErrorCode;
}
