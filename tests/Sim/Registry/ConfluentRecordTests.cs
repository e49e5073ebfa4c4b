using Testbed.Foundation;
using Xunit;

namespace Testbed.Tests.Sim.Registry;

/// <summary>Tests a topic that Confluent's registry has written. The values follow from its source.</summary>
public sealed class ConfluentRecordTests
{
    private readonly RegistryBench _bench = new(count: 3, "log.cleaner.backoff.ms=500");

    public ConfluentRecordTests() => _bench.Create();

    [Theory]
    [InlineData("02712fcf-67c8-c5d6-e7c0-f3a9e987e0f7", "'references':[]")]
    [InlineData("80846374-41c2-0ba3-704c-793edc8c178b", "'metadata':{}")]
    [InlineData(
        "d2146baa-371f-5615-d67b-af17f13554fb",
        "'references':[{'name':'n','subject':'ä','version':258}]")]
    [InlineData(
        "5a8b65bd-2675-52e5-9e20-c4c56500145a",
        "'metadata':{'sensitive':['s'],'properties':{'b':'2','B':'1'},'tags':{'f':['Y','X']}}")]
    [InlineData(
        "a6727783-e00c-81c3-6efb-98001916e561",
        "'ruleSet':{'domainRules':[{'expr':'e','disabled':true}],'migrationRules':[{'mode':'UPGRADE'}]}")]
    [InlineData("00010203-0405-0607-0809-0a0b0c0d0e0f", "'md5':'AAECAwQFBgcICQoLDA0ODw=='")]
    public void A_schema_has_the_guid_of_Confluent_also_after_a_soft_deletion(string expected, string fields)
    {
        _bench.Foreign("a", $"'id':1,'schema':'x:t',{fields}");

        _bench.Play($"""
            GET /schemas/ids/1 => 200 {expected}
            DELETE /subjects/a/versions/1 => 200
            GET /schemas/guids/{expected} => 200 x:t
            """);
    }

    [Theory]
    [InlineData("ba0cfdfe-337f-b9f7-2c6f-4eeb43230bca", "{'tags':{}}")]
    [InlineData("d55d4a6d-0b07-4933-0c80-a462ae4f4bce", "{'properties':{'b':'2','a':'1'}}")]
    public void The_guids_of_an_earlier_release_stay_readable(string earlier, string metadata)
    {
        _bench.Foreign("a", $"'id':1,'schema':'x:t','metadata':{metadata}");

        _bench.Play($"GET /schemas/guids/{earlier} => 200 x:t");
    }

    [Fact]
    public void The_first_schema_keeps_its_id_also_when_compaction_reorders_the_records()
    {
        _bench.Foreign("a", "'id':1,'schema':'x:t'");
        _bench.Foreign("b", "'id':1,'schema':'y:t'");
        _bench.Play("GET /schemas/ids/1 => 200 x:t\nGET /subjects => 200 ['a']", new NodeId(1));
        _bench.Play("DELETE /subjects/a/versions/1 => 200", new NodeId(1));
        _bench.Compact();

        _bench.Play("GET /schemas/ids/1 => 200 x:t", new NodeId(2));
    }

    [Fact]
    public void The_first_schema_keeps_its_id_also_when_an_import_restores_it()
    {
        _bench.Play("""
            POST /subjects/a/versions {'schema':'x:t'} => 200 'id':1
            DELETE /subjects/a => 200
            """, new NodeId(1));
        _bench.Foreign("b", "'id':1,'schema':'y:t'");
        _bench.Play("""
            PUT /mode {'mode':'IMPORT'} => 200
            POST /subjects/a/versions {'schema':'x:t','id':1,'version':1} => 200
            """, new NodeId(1));
        _bench.Compact();

        _bench.Play("GET /schemas/ids/1 => 200 x:t", new NodeId(2));
    }

    [Fact]
    public void A_schema_with_two_ids_is_registered_with_the_later_one()
    {
        _bench.Foreign("a", "'id':7,'schema':'x:t'");
        _bench.Foreign("b", "'id':3,'schema':'x:t'");

        _bench.Play("POST /subjects/c/versions {'schema':'x:t'} => 200 'id':3");
    }

    [Theory]
    [InlineData("null", "['live']")]
    [InlineData("'a'", "[':.c:a','live']")]
    [InlineData("':.c:'", "['a','live']")]
    public void A_clearing_removes_the_soft_deleted_versions_of_its_scope(string scope, string left)
    {
        _bench.Foreign("a", "'id':1,'schema':'x:t','deleted':true");
        _bench.Foreign(":.c:a", "'id':1,'schema':'y:t','deleted':true");
        _bench.Foreign("live", "'id':2,'schema':'z:t'");
        Write("CLEAR_SUBJECT", scope, $"{{'subject':{scope}}}");

        _bench.Play($"GET /subjects?deleted=true => 200 {left}");
    }

    [Fact]
    public void Records_that_Confluent_does_not_apply_change_nothing()
    {
        _bench.Foreign("a", "'id':1,'schema':'x:t'");
        _bench.Produce("{'keytype':'SCHEMA','subject':'a','version':1,'magic':1}", "");
        _bench.Produce("{'keytype':'SCHEMA','subject':'a','version':1,'magic':2}");
        Write("CONFIG", "''", "{'compatibilityLevel':'NONE'}");
        Write("CONFIG", "null", "{'compatibilityLevel':'SIDEWAYS'}");
        Write("MODE", "null", "{'mode':'CLOSED'}");

        _bench.Play("GET /schemas/ids/1 => 200\nGET /config => 200 BACKWARD\nGET /mode => 200 READWRITE");
    }

    [Fact]
    public void Stored_uses_of_missing_features_give_errors()
    {
        Write("CONFIG", "'a'", "{'overrideRuleSet':{'domainRules':[{'type':'ENCRYPT'}]}}");
        Write("CONFIG", "'b'", "{'compatibilityPolicy':'LOGICAL'}");
        _bench.Foreign("c", "'id':1,'schema':'x:t','metadata':{'properties':{'__enc__':'true'}}");
        _bench.Foreign("d", "'id':2,'schema':'x:t','ruleSet':{'domainRules':[{'name':'r'}]}");
        _bench.Produce("{'keytype':'ASSOC','resourceName':'orders','subject':'c'}", "{}");

        _bench.Play("""
            GET /associations/resources/-/orders => 422 subject name strategy
            GET /associations/resources/-/other => 404
            POST /subjects/a/versions {'schema':'y:t'} => 422 overrideRuleSet
            PUT /config/a {'overrideRuleSet':null} => 200
            POST /subjects/a/versions {'schema':'y:t'} => 200
            POST /subjects/b/versions {'schema':'y:t'} => 422 compatibilityPolicy
            POST /subjects/c/versions {'schema':'y:t'} => 422 encrypted metadata
            POST /subjects/d {'schema':'x:t','ruleSet':{'domainRules':[{'name':'r'}]}} => 200 'id':2
            POST /subjects/d {'schema':'x:t','ruleSet':{'domainRules':[{'name':'s'}]}} => 404 40403
            """);
    }

    private void Write(string type, string subject, string value) =>
        _bench.Produce($"{{'keytype':'{type}','subject':{subject},'magic':0}}", value);
}
