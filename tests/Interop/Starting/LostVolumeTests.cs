using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Containers get their settings from variables, and may start without their volume.</summary>
public sealed class LostVolumeTests
{
    private readonly string _host = new LoopbackNetwork().AddressOf(1);

    [Fact]
    public async Task A_cluster_that_is_founded_anew_gets_another_id_and_its_brokers_learn_it()
    {
        string oldId;
        await using (var old = await Start(1))
        {
            oldId = old.ClusterId;
        }

        var joining = Start(2);
        await using var controller = await Start(1);
        await using var broker = await joining;

        Assert.NotEqual(oldId, controller.ClusterId);
        Assert.Equal(controller.ClusterId, broker.ClusterId);
        Assert.Contains("this node starts empty", controller.Log);
        Assert.DoesNotContain("could not rejoin", broker.Log);
    }

    [Fact]
    public async Task A_broker_without_its_keys_says_so_instead_of_waiting_for_the_id()
    {
        string[] tls =
            ["listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:SSL", "ssl.keystore.location=no.p12"];

        var error = await Assert.ThrowsAnyAsync<Exception>(() => Start(2, tls));

        Assert.Contains("no.p12", error.Message);
    }

    private Task<BrokerProcess> Start(int id, params string[] settings)
    {
        var variables = new Dictionary<string, string>
        {
            ["KAFKA_PROCESS_ROLES"] = id == 1 ? "broker,controller" : "broker",
            ["KAFKA_CONTROLLER_LISTENER_NAMES"] = "CONTROLLER",
            ["KAFKA_CONTROLLER_QUORUM_VOTERS"] = $"1@{_host}:19191",
        };
        var controller = id == 1 ? $",CONTROLLER://{_host}:19191" : "";
        return BrokerProcess.StartAt(
            command => command with { Environment = command.Environment.Concat(variables).ToDictionary() },
            [$"node.id={id}", $"listeners=PLAINTEXT://{_host}:1909{id}{controller}", .. settings]);
    }
}
