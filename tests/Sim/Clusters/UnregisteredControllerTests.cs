using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>UnregisterController in a cluster of three (KIP-1312).</summary>
public sealed class UnregisteredControllerTests
{
    private const int Former = 9;

    private readonly ClusterBench _bench = new(seed: 3, count: 3);

    [Fact]
    public void A_former_voter_of_an_old_release_does_not_block_the_level_that_removes_it()
    {
        _bench.Ask<ControllerRegistrationResponse>(
            _bench.Controller, 9093, new ControllerRegistrationRequest { ControllerId = Former }, version: 0);
        Assert.Equal(ErrorCode.UnsupportedVersion, Unregister(Former));
        Raise();

        Assert.Equal(ErrorCode.None, Unregister(Former));

        _bench.Until(() => !_bench.Ids.Any(id => Knows(id, Former)));
        Assert.Equal(ErrorCode.ControllerIdNotRegistered, Unregister(Former));
    }

    [Fact]
    public void A_running_voter_registers_again_and_the_active_one_stays()
    {
        var voter = _bench.Others[1].Value;
        _bench.Until(() => Knows(_bench.Controller, voter));
        Raise();

        Assert.Equal(ErrorCode.InvalidRequest, Unregister(_bench.Controller.Value));
        Assert.Equal(ErrorCode.None, Unregister(voter));

        Assert.False(Knows(_bench.Controller, voter));
        _bench.Until(() => Knows(_bench.Controller, voter));
    }

    private bool Knows(NodeId node, int controller) =>
        _bench.Node(node).Metadata.Image.HasController(controller);

    private void Raise()
    {
        const string Name = "metadata.version";
        var request =
            new UpdateFeaturesRequest { FeatureUpdates = [new() { Feature = Name, MaxVersionLevel = 33 }] };
        Assert.Null(_bench.Ask<UpdateFeaturesResponse>(_bench.Controller, 9093, request, 2)!.ErrorMessage);
        _bench.Until(() => _bench.Ids.All(id => _bench.Node(id).Metadata.Image.FeatureLevel(Name) == 33));
    }

    private ErrorCode Unregister(int id) => _bench.Ask<UnregisterControllerResponse>(
        _bench.Others[0], 9092, new UnregisterControllerRequest { ControllerId = id }, version: 0)!.ErrorCode;
}
