using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Replication;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Testbed.Wire.Records;
using Xunit;

namespace Testbed.Tests.Sim.Registry;

/// <summary>Tests how the registry uses its topic, also beside other writers and during outages.</summary>
public sealed class SchemasTopicTests
{
    private const string Register = "POST /subjects/a/versions {'schema':'x:t'}";

    private readonly RegistryBench _bench = new(count: 3, "log.cleaner.backoff.ms=500");

    [Fact]
    public void Health_names_a_skipped_record_until_a_tombstone_replaces_it()
    {
        const string Key = "{'keytype':'SCHEMA','subject':'s','version':1,'magic':1}";
        _bench.Create();
        _bench.Produce(Key, "{'schema':");
        _bench.Play("GET /subjects => 200 []", _bench.Leader);
        Assert.Equal("schema-skipped",
            Assert.Single(_bench.Nodes.Node(_bench.Leader).Describe(isComplete: true).Troubles).Kind);

        _bench.Produce(Key);
        _bench.Play("GET /subjects => 200 []", _bench.Leader);

        Assert.Empty(_bench.Nodes.Node(_bench.Leader).Describe(isComplete: true).Troubles);
    }

    [Fact]
    public void Records_have_the_format_of_Confluent()
    {
        _bench.Play($$"""
            {{Register}} => 200
            PUT /config {'compatibility':'FULL'} => 200
            DELETE /subjects/a => 200
            DELETE /subjects/a?permanent=true => 200
            PUT /mode/b {'mode':'READONLY'} => 200
            """);

        const string Key = "{'keytype':'SCHEMA','subject':'a','version':1,'magic':1}";
        string[] expected =
        [
            Key + " {'subject':'a','version':1,'id':1,'schema':'x:t','deleted':false}",
            "{'keytype':'CONFIG','subject':null,'magic':0} {'compatibilityLevel':'FULL'}",
            "{'keytype':'DELETE_SUBJECT','subject':'a','magic':0} {'subject':'a','version':1}",
            "{'keytype':'CONFIG','subject':'__testbed.highest-id.1','magic':0} {'compatibilityLevel':'NONE'}",
            Key + " null",
            "{'keytype':'MODE','subject':'b','magic':0} {'mode':'READONLY'}",
        ];
        Assert.Equal(expected, _bench.Records());
    }

    [Fact]
    public void Only_the_winner_of_a_race_reaches_the_topic()
    {
        var calls = _bench.Nodes.Ids
            .Select(id => _bench.Begin($"POST /subjects/a/versions {{'schema':'x:t{id}'}}", id)).ToList();
        _bench.Nodes.Until(() => calls.TrueForAll(static it => it() is not null));

        Assert.Equal([200, 409, 409], calls.Select(static it => it()!.Status).Order());
        Assert.Single(_bench.Records());
    }

    [Fact]
    public void A_leader_that_ignores_the_condition_refuses_the_batch()
    {
        _bench.Play($"{Register} => 200");
        var builder = new RecordBatchBuilder(new BufferPool(retainedBytesMax: 0, false));
        builder.Begin(RecordBatchOptions.Default);
        builder.Append(0, "key"u8.ToArray(), "value"u8.ToArray());
        var part = ConditionalAppend.Of(builder.Build().Memory.ToArray(), expectedEnd: -1);    // sends no tag
        var request = new ProduceRequest { Acks = -1 };
        request.TopicData = [new() { Name = RegistryBench.Topic, PartitionData = [part] }];

        var response = _bench.Nodes.Ask<ProduceResponse>(_bench.Leader, 9092, request, version: 12)!;

        Assert.Equal(ErrorCode.InvalidRecord, response.Responses[0].PartitionResponses[0].ErrorCode);
    }

    [Fact]
    public void A_leader_that_is_cut_off_serves_known_ids_and_denies_no_others()
    {
        _bench.Play($"{Register} => 200");
        var old = _bench.Leader;
        _bench.Play("GET /subjects => 200", old);
        _bench.Nodes.Separate(old);
        _bench.Nodes.World.RunForMs(20_000);
        var other = _bench.Nodes.Ids.First(id => id != old);
        _bench.Play("POST /subjects/a/versions {'schema':'y:t'} => 200 'id':2", other);

        _bench.Play("GET /schemas/ids/1 => 200 x:t\nGET /schemas/ids/2 => 500 50002", old);
        _bench.Nodes.Reunite(old);
        _bench.Nodes.World.RunForMs(20_000);
        _bench.Play("GET /schemas/ids/2 => 200 y:t", old);
    }

    [Fact]
    public void Records_of_another_registry_keep_their_ids()
    {
        _bench.Create();
        _bench.Produce(RegistryBench.Noop);
        _bench.Produce("{'keytype':'NEW','subject':7}", "?");
        _bench.Produce("no JSON", "");
        _bench.Foreign("a", "'id':41,'schema':'x:t   y:t','ts':5");
        _bench.Foreign(":.team:a", "'id':41,'schema':'z:t'");
        _bench.Foreign("ruled", "'id':2,'schema':'x:t','ruleSet':{'domainRules':[{'name':'r'}]}");
        _bench.Foreign(
            "loop", "'id':3,'schema':'x:t','references':[{'name':'n','subject':'loop','version':1}]");

        _bench.Play("""
            GET /schemas/ids/41 => 200 'x:t   y:t'
            POST /subjects/a/versions {'schema':'x:t y:t'} => 200 'version':1,'id':41
            POST /subjects/a/versions {'schema':'x:t'} => 200 'version':2,'id':42
            GET /schemas/ids/2 => 200 'ruleSet':{'domainRules':[{'name':'r'}]}
            POST /subjects/ruled/versions {'schema':'y:t'} => 422 would lose the ruleSet
            POST /subjects/loop/versions {'schema':'y:t'} => 422 cycle
            """);
    }

    [Fact]
    public void The_registry_only_reads_while_another_one_runs()
    {
        _bench.Create();
        _bench.Foreign("b", "'id':5,'schema':'y:t'");
        var nodes = _bench.Nodes;
        nodes.Ask<FindCoordinatorResponse>(nodes.Running, 9092, new FindCoordinatorRequest { Key = "g" }, 1);
        nodes.World.RunForMs(2_000);
        var join = new JoinGroupRequest { GroupId = "g", ProtocolType = "sr", SessionTimeoutMs = 10_000 };
        (join.RebalanceTimeoutMs, join.Protocols) = (10_000, [new() { Name = "v0" }]);
        Assert.Contains(nodes.Ids, id => nodes.Ask<JoinGroupResponse>(id, 9092, join, 1)!.GenerationId > 0);

        Assert.All(nodes.Ids, id => _bench.Play($"{Register} => 422 another registry runs in group g", id));
        _bench.Play("GET /schemas/ids/5 => 200");
        nodes.World.RunForMs(20_000);
        _bench.Play($"{Register} => 200 'id':6");
    }

    [Fact]
    public void Compaction_brings_back_neither_a_deleted_schema_nor_its_id()
    {
        var (idle, deleting, fresh) = (new NodeId(1), new NodeId(2), new NodeId(3));
        _bench.Create();
        _bench.Foreign("b", "'id':5,'schema':'y:t'");
        _bench.Play("GET /subjects => 200 ['b']", idle);
        _bench.Play("DELETE /subjects/b => 200\nDELETE /subjects/b?permanent=true => 200", deleting);
        _bench.Compact();

        Assert.DoesNotContain(_bench.Records(), static it => it.Contains("'SCHEMA'"));
        _bench.Play("GET /subjects?deleted=true => 200 []", idle);
        _bench.Play($"{Register} => 200 'id':6", fresh);
    }

    [Fact]
    public void Brokers_forget_a_deleted_topic_and_create_it_again()
    {
        _bench.Play($"{Register} => 200\nGET /subjects => 200 ['a']\nGET /subjects => 200 ['a']");
        _bench.Nodes.Run(() => _bench.Nodes.Admin.DeleteTopics([RegistryBench.Topic], 5_000));
        _bench.Nodes.World.RunForMs(1_000);

        _bench.Play("""
            GET /schemas/ids/1 => 404
            POST /subjects/b/versions {'schema':'y:t'} => 200 'id':1
            GET /schemas/ids/1 => 200 y:t
            """);
    }

    [Theory]
    [InlineData("compact,delete", 1, "set its cleanup.policy to compact")]
    [InlineData("compact", 2, "it has 2 partitions")]
    public void An_unfit_topic_is_read_but_not_written(string policy, int partitions, string advice)
    {
        _bench.Create(policy, partitions);
        _bench.Play($"GET /subjects => 200 []\n{Register} => 500 {advice}");
    }
}
