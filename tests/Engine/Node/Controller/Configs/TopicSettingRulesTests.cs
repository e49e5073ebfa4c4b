using System.Collections.Generic;
using Testbed.Node.Settings;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>What Kafka's brokers refuse, and would not start with.</summary>
public sealed class TopicSettingRulesTests
{
    [Theory]
    [InlineData("leader.replication.throttled.replicas", "*", true)]
    [InlineData("leader.replication.throttled.replicas", "", true)]
    [InlineData("leader.replication.throttled.replicas", "0:1,0:2", true)]
    [InlineData("leader.replication.throttled.replicas", "zz", false)]
    [InlineData("follower.replication.throttled.replicas", "1:x", false)]
    [InlineData("remote.storage.enable", "false", true)]
    [InlineData("remote.storage.enable", "true", true)]
    [InlineData("cleanup.policy", "", true)]
    [InlineData("cleanup.policy", "compact,delete", true)]
    [InlineData("cleanup.policy", "compact,keep", false)]
    public void A_value_is_one_that_Kafka_takes(string name, string value, bool isGood) =>
        Assert.Equal(isGood, TopicSettings.Problem(name, value) is null);

    [Theory]
    [InlineData("50", "100", true)]
    [InlineData("100", "50", false)]
    public void Records_are_compacted_some_time(string min, string max, bool isGood)
    {
        var own = new Dictionary<string, string>
        {
            ["min.compaction.lag.ms"] = min,
            ["max.compaction.lag.ms"] = max,
        };
        Assert.Equal(isGood, TopicSettingRules.Conflict(own) is null);
    }
}
