using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Node.Serving;
using Testbed.Node.Settings;
using Testbed.Sim;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>One broker asks all voters whether they could restart. Controllers log in with PLAIN.</summary>
public sealed class RestartTrialTests
{
    private readonly List<string> _settings =
    [
        "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
        "sasl.mechanism.controller.protocol=PLAIN",
        "listener.name.controller.sasl.enabled.mechanisms=PLAIN",
        "listener.name.controller.plain.sasl.jaas.config=M required username=\"node\" password=\"right\" "
            + "user_node=\"right\" user_guest=\"right\";",
        $"authorizer.class.name={SecuritySettings.StandardAuthorizer}",
        "super.users=User:ANONYMOUS;User:node",
    ];

    private readonly ClusterBench _bench;

    public RestartTrialTests()
    {
        _bench = new ClusterBench(seed: 5, count: 3, settings: _settings);
        _bench.World.RunForMs(1_000);
        Assert.True(_bench.Run(async () => await _bench.Cluster.Refresh(_bench.World.Now.PlusMs(5_000))));
    }

    [Fact]
    public void A_sound_cluster_has_no_obstacle()
    {
        var checkups = Ask();

        Assert.Equal([1, 2, 3], checkups.Select(static it => it.NodeId).Order());
        Assert.Empty(checkups.SelectMany(static it => it.Troubles));
        Assert.Empty(checkups.SelectMany(static it => it.Unchecked));
    }

    [Fact]
    public void Followers_that_cannot_reach_each_other_say_so_before_an_election_needs_it()
    {
        var (one, other) = (_bench.Others[0], _bench.Others[1]);
        _bench.Separate(one, other);

        var checkups = Ask();

        Assert.Equal(
            [$"{one} at {other}", $"{other} at {one}"],
            checkups.SelectMany(static it => it.Troubles, static (it, why) => $"{it.NodeId} at {why.PeerId}")
                .Distinct().Order());
    }

    [Theory]
    [InlineData("node", "wrong", "Authentication failed")]
    [InlineData("guest", "right", "denied ClusterAction")]
    public void The_logins_use_the_credentials_of_the_next_start(string user, string password, string words)
    {
        var id = _bench.Others[0];
        var security = new ConnectionSecurity { Sasl = SaslCredentials.Plain(user, password) };
        GiveNextStart(id, new NextStart(_bench.Node(id).Settings) { ToControllers = security });

        var troubles = Ask().Single(it => it.NodeId == id.Value).Troubles;

        Assert.Equal(2, troubles.Count);
        Assert.All(troubles, it => Assert.Contains(words, it.Words));
        Ask();
        Assert.Empty(_bench.Node(id).Describe(isComplete: false).Troubles);
    }

    [Fact]
    public void Swapped_addresses_in_the_next_settings_are_an_obstacle()
    {
        GiveVoters("1@n1:9093,2@n3:9093,3@n2:9093");

        var troubles = Ask().Single(static it => it.NodeId == 1).Troubles;

        Assert.Equal([2, 3], troubles.Select(static it => it.PeerId));
        Assert.All(troubles, static it => Assert.Contains("another node answers there", it.Words));
    }

    [Theory]
    [InlineData("1@n1:9093,2@n2:9093,3@gone:9093", false)]
    [InlineData("1@n1:9093,2@lost:9093,3@gone:9093", true)]
    public void The_next_settings_of_a_dynamic_quorum_must_name_another_voter(string voters, bool isBlocked)
    {
        var upgrade = new UpdateFeaturesRequest
        {
            TimeoutMs = 5_000,
            FeatureUpdates = [new() { Feature = "kraft.version", MaxVersionLevel = 1, UpgradeType = 1 }],
        };
        _bench.Ask<UpdateFeaturesResponse>(_bench.Controller, ClusterBench.BrokerPort, upgrade, version: 1);
        _bench.Until(() => _bench.Node(new NodeId(1)).Quorum!.Voters.IsDynamic);
        GiveVoters(voters);

        var troubles = Ask().Single(static it => it.NodeId == 1).Troubles;

        Assert.Equal(isBlocked ? 1 : 0, troubles.Count);
        Assert.All(troubles, static it => Assert.Contains("no other voter answers", it.Words));
    }

    [Fact]
    public void The_broker_passes_on_what_the_host_of_a_voter_has_found()
    {
        var id = _bench.Others[0];
        GiveNextStart(id, new NextStart(null) { Obstacles = ["no keystore"], Unchecked = ["its pipe"] });

        var checkup = Ask().Single(it => it.NodeId == id.Value);

        Assert.Equal("no keystore", Assert.Single(checkup.Troubles).Words);
        Assert.Equal(["its pipe"], checkup.Unchecked);
    }

    [Fact]
    public void A_voter_that_does_not_answer_is_named_as_unchecked()
    {
        var id = _bench.Others[0];
        _bench.Crash(id, CrashKind.Process);

        var checkup = Ask().Single(it => it.NodeId == id.Value);

        Assert.Contains("the connection is refused", Assert.Single(checkup.Unchecked));
    }

    [Fact]
    public void A_node_that_does_not_answer_its_trial_is_a_problem_but_a_gap_in_its_answer_is_none()
    {
        var (silent, other) = (_bench.Others[0], _bench.Others[1]);
        var check = _bench.Run(() => HealthCheck.Run(new ClusterQueries(_bench.Cluster)));
        GiveNextStart(other, new NextStart(null) { Unchecked = ["its pipe"] });
        _bench.World.Node(silent).Pause(_bench.World.Now.PlusMs(60_000));

        var result = _bench.Run(check.WithRestarts).WithSilentNodes();

        Assert.Empty(check.WithSilentNodes().Problems);
        var problem = Assert.Single(result.Problems, static it => it.Kind == ClusterProblem.ClusterUnknown);
        Assert.Equal(silent.Value, problem.Node);
        Assert.Equal(other.Value, Assert.Single(result.Unchecked).Node);
    }

    /// <summary>Changes controller.quorum.voters for the next start of node 1.</summary>
    private void GiveVoters(string voters)
    {
        var given = _bench.Node(new NodeId(1)).Settings.Values.Given.ToDictionary();
        given["controller.quorum.voters"] = voters;
        var security = new ConnectionSecurity { Sasl = SaslCredentials.Plain("node", "right") };
        GiveNextStart(
            new NodeId(1), new(NodeSettingsReader.Read(given, "n1").Settings!) { ToControllers = security });
    }

    private void GiveNextStart(NodeId id, NextStart next) => _bench.Node(id).Restart.Source = _ =>
    {
        var result = new EngineOp<NextStart>(_bench.World.Node(id).Shard!);
        result.Complete(next);
        return result;
    };

    private List<DescribeQuorumResponseCheckup> Ask() => _bench.Run(() => new CheckupAdmin(_bench.Cluster)
        .Describe(_bench.Controller, [1, 2, 3, 3, 99], triesRestart: true, timeoutMs: 20_000)).Value!;
}
