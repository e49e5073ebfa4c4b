using System.Linq;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Operations;
using Xunit;

namespace Testbed.Tests.Runner;

/// <summary>What `testbed topics` shows and changes of a broker that has nothing else.</summary>
public sealed class TopicsTests(OwnBroker broker) : IClassFixture<OwnBroker>
{
    [Fact]
    public async Task Only_what_is_asked_for_is_shown()
    {
        await Run("topics --create --topic plain");
        await Run("topics --create --topic strict --partitions 2 --config min.insync.replicas=2");
        var set = await Run("groups --reset-offsets --group g --topic plain --to-earliest --execute");
        Assert.Equal(ExitCode.Ok, set.ExitCode);    // and __consumer_offsets has come into being

        Assert.Equal(["__consumer_offsets", "plain", "strict"], (await Run("topics --list")).Lines);
        Assert.Equal(["plain", "strict"], (await Run("topics --list --exclude-internal")).Lines);
        Assert.Equal(["plain"], (await Run("topics --list --topic plain")).Lines);

        var under = (await Run("topics --describe --under-min-isr-partitions")).Lines;
        Assert.Equal(["\tTopic: strict\tPartition: 0", "\tTopic: strict\tPartition: 1"], under.Select(Start));
        var at = (await Run("topics --describe --at-min-isr-partitions --exclude-internal")).Lines;
        Assert.Equal(["\tTopic: plain\tPartition: 0"], at.Select(Start));
        var missing = await Run("topics --describe --under-replicated-partitions --unavailable-partitions");
        Assert.Equal((ExitCode.Ok, ""), (missing.ExitCode, missing.Text));
        var overridden = await Run("topics --describe --topics-with-overrides --exclude-internal");
        // The cluster's own min.insync.replicas is an override too (KIP-966).
        Assert.Equal(
            ["min.insync.replicas=1", "min.insync.replicas=2"],
            overridden.Lines.Select(static line => line.Split("\tConfigs: ")[1]));
    }

    [Fact]
    public async Task A_topic_is_found_by_its_id()
    {
        await Run("topics --create --topic known");
        var byName = await Run("topics --describe --topic known --json");
        var id = JsonElement.Parse(byName.Text)[0].GetProperty("topicId").GetString();
        Assert.Equal(byName.Text, (await Run($"topics --describe --topic-id {id} --json")).Text);

        await Run("topics --delete --topic known");
        await Run("topics --create --topic known");
        var gone = await Run($"topics --describe --topic-id {id}");
        Assert.Equal((ExitCode.Failed, ""), (gone.ExitCode, gone.Text));
        Assert.Contains($"no topic has the id {id}", gone.Error);
        Assert.Equal(ExitCode.Ok, (await Run($"topics --describe --topic-id {id} --if-exists")).ExitCode);
        await Run("topics --delete --topic known");
    }

    [Fact]
    public async Task New_partitions_get_the_brokers_that_are_listed_behind_those_of_the_old()
    {
        await Run("topics --create --topic grown --partitions 2");
        var refused = await Run("topics --alter --topic grown --partitions 3 --replica-assignment 1,1,9");
        Assert.Equal(ExitCode.Failed, refused.ExitCode);
        Assert.Contains("topic 'grown': INVALID_REPLICA_ASSIGNMENT: ", refused.Error);
        Assert.Equal(3, (await Run("topics --describe --topic grown")).Lines.Length);

        var altered = await Run("topics --alter --topic grown --partitions 3 --replica-assignment 9,9,1");
        Assert.Equal((ExitCode.Ok, ""), (altered.ExitCode, altered.Error));
        Assert.Equal(4, (await Run("topics --describe --topic grown")).Lines.Length);
        await Run("topics --delete --topic grown");
    }

    private static string Start(string line) => string.Join('\t', line.Split('\t')[..3]);

    private Task<Invocation> Run(string commandLine) =>
        Invocation.Run($"{commandLine} --bootstrap-server {broker.Address}".Split(' '));
}
