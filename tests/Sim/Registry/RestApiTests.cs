using System.Linq;
using Testbed.Node.Registry;
using Xunit;

namespace Testbed.Tests.Sim.Registry;

/// <summary>Tests the REST API. Each request goes to another broker than the one before.</summary>
public sealed class RestApiTests
{
    private readonly RegistryBench _bench = new(count: 3);

    [Fact]
    public void Equal_schemas_share_an_id_and_each_subject_counts_its_versions() => _bench.Play("""
        POST /subjects/a/versions {'schema':'x:int'} => 200 'version':1,'id':1
        POST /subjects/a/versions {'schema':' x:int '} => 200 'version':1,'id':1
        POST /subjects/a/versions {'schema':'y:int'} => 200 'version':2,'id':2
        POST /subjects/b/versions {'schema':'y:int'} => 200 'version':1,'id':2
        POST /subjects/a {'schema':'y:int'} => 200 'subject':'a','version':2,'id':2
        POST /subjects/b {'schema':'x:int'} => 404 40403
        POST /subjects/c {'schema':'x:int'} => 404 40401
        GET /subjects/ => 200 ['a','b']
        GET /subjects?subjectPrefix=:*:b => 200 ['b']
        GET /subjects/a/versions?offset=1&limit=-1 => 200 [2]
        GET /subjects/a/versions/-1/schema => 200 y:int
        GET /subjects/a/versions/3 => 404 40402
        GET /subjects/a/versions/0 => 422 42202
        GET /schemas/ids/1?subject=&format=serialized&fetchMaxId=True => 200 'schema':'x:int','maxId':2
        GET /schemas/guids/cbdba6fd-be15-7f7c-ccaf-9e81c37675ef => 200 'schema':'x:int'
        GET /schemas/ids/2/subjects => 200 ['a','b']
        GET /schemas/ids/2/versions => 200 [{'subject':'a','version':2},{'subject':'b','version':1}]
        GET /schemas/ids/3 => 404 40403
        GET /schemas?latestOnly=true&limit=1 => 200 [{'subject':'a','version':2,
        GET /schemas/types => 200 ['AVRO']
        """);

    [Fact]
    public void A_subject_may_have_any_printable_character() => _bench.Play("""
        POST /subjects/a%2Fb/versions {'schema':'x:int'} => 200
        POST /subjects/a%252Fb/versions {'schema':'x:int'} => 200
        POST /subjects/%C3%A4+%20%3F%/versions {'schema':'x:int'} => 200
        GET /subjects => 200 ['a%2Fb','a/b','ä+ ?%']
        GET /subjects/a/b/versions => 404 %2F
        GET /subjects/a%0A/versions => 422 42208
        PUT /config/__testbed.highest-id.9 {'compatibility':'NONE'} => 422 42208
        """);

    /// <summary>The candidates break backward and forward compatibility, with version 2 and then 1.</summary>
    [Theory]
    [InlineData("NONE", "++++")]
    [InlineData("BACKWARD", "-+++")]
    [InlineData("BACKWARD_TRANSITIVE", "-+-+")]
    [InlineData("FORWARD", "+-++")]
    [InlineData("FORWARD_TRANSITIVE", "+---")]
    [InlineData("FULL", "--++")]
    [InlineData("FULL_TRANSITIVE", "----")]
    public void A_level_chooses_the_direction_and_the_versions(string level, string verdicts)
    {
        _bench.Play($$"""
            POST /subjects/a/versions {'schema':'a:t! b:t! c:t'} => 200
            POST /subjects/a/versions {'schema':'b:t!'} => 200
            PUT /config/a {'compatibility':'{{level}}'} => 200 {'compatibility':'{{level}}'}
            """);
        string[] candidates = ["a:t! b:t!", "d:t", "b:t! c:other", "b:t! d:t"];
        foreach (var (text, verdict) in candidates.Zip(verdicts))
        {
            var expected = verdict == '+' ? "true" : "false";
            _bench.Play($"POST /compatibility/subjects/a/versions {{'schema':'{text}'}} => 200 {expected}");
        }
    }

    [Fact]
    public void An_incompatible_schema_is_refused_with_its_reasons() => _bench.Play("""
        POST /compatibility/subjects/a/versions/latest {'schema':'x:int'} => 200 {'is_compatible':true}
        POST /subjects/a/versions {'schema':'x:int'} => 200
        POST /subjects/a/versions {'schema':'x:text'} => 409 read data of version 1: x:text is x:int
        POST /compatibility/subjects/a/versions/1?verbose=true {'schema':'y:t!'} => 200 y:t! is missing']
        POST /compatibility/subjects/a/versions/2 {'schema':'y:t'} => 404 40402
        DELETE /subjects/a/versions/latest => 200 1
        POST /subjects/a/versions {'schema':'x:text'} => 200 'version':2
        """);

    [Fact]
    public void Configs_fall_back_to_the_global_one_and_can_normalize() => _bench.Play("""
        GET /config => 200 {'compatibilityLevel':'BACKWARD'}
        PUT /config {'compatibility':'full'} => 200 FULL
        PUT /config {'compatibility':'SIDEWAYS'} => 422 42203
        GET /config/a => 404 40408
        GET /config/a?defaultToGlobal=true => 200 FULL
        POST /subjects/a/versions {'schema':'y:t x:t'} => 200 'id':1
        POST /subjects/a {'schema':'x:t y:t'} => 404 40403
        POST /subjects/a?normalize=true {'schema':'x:t y:t'} => 200 'id':1
        PUT /config/a {'compatibility':'NONE'} => 200
        PUT /config/a {'normalize':true} => 200
        POST /subjects/a/versions {'schema':'z:t x:t'} => 200 'schema':'x:t z:t'
        DELETE /config/a => 200 {'compatibilityLevel':'NONE','normalize':true}
        DELETE /config/a => 404 40401
        DELETE /config => 200 FULL
        GET /config => 200 BACKWARD
        """);

    [Fact]
    public void A_deletion_is_soft_first_and_keeps_the_id_until_it_is_permanent() => _bench.Play("""
        POST /subjects/a/versions {'schema':'x:t'} => 200
        POST /subjects/a/versions {'schema':'y:t'} => 200
        PUT /config/a {'compatibility':'NONE'} => 200
        DELETE /subjects/a/versions/1?permanent=true => 404 40407
        DELETE /subjects/a?permanent=true => 404 40405
        DELETE /subjects/a/versions/1 => 200 1
        DELETE /subjects/a/versions/1 => 404 40406
        GET /subjects/a/versions/1 => 404 40402
        GET /subjects/a/versions?deletedOnly=true => 200 [1]
        POST /subjects/a?deleted=true {'schema':'x:t'} => 200 'deleted':true
        POST /subjects/a/versions {'schema':'x:t'} => 200 'version':3,'id':1
        DELETE /subjects/a => 200 [2,3]
        DELETE /subjects/a => 404 40404
        GET /subjects => 200 []
        GET /subjects?deleted=true => 200 ['a']
        GET /schemas/ids/2 => 200 y:t
        DELETE /subjects/a?permanent=true => 200 [1,2,3]
        GET /schemas/ids/2 => 404 40403
        GET /config/a => 404 40408
        POST /subjects/a/versions {'schema':'y:t'} => 200 'version':1,'id':3
        """);

    [Fact]
    public void A_referenced_version_outlives_its_referrers() => _bench.Play("""
        POST /subjects/b/versions {'schema':'y:t','references':[{'name':'n','subject':'a','version':1}]}
            => 422 register that schema first
        POST /subjects/a/versions {'schema':'y:t'} => 200 'id':1
        POST /subjects/b/versions {'schema':'y:t','references':[{'name':'n','subject':'a','version':-1}]}
            => 200 'id':2
        GET /schemas/ids/2 => 200 'references':[{'name':'n','subject':'a','version':1}]
        GET /subjects/a/versions/1/referencedby => 200 [2]
        DELETE /subjects/a => 422 42206
        DELETE /subjects/b => 200
        DELETE /subjects/a => 200
        DELETE /subjects/a?permanent=true => 422 42206
        DELETE /subjects/b?permanent=true => 200
        DELETE /subjects/a?permanent=true => 200
        """);

    [Fact]
    public void A_normalized_schema_is_checked_with_its_references_in_their_stored_order()
    {
        const string Direct = "{'name':'r','subject':'a','version':1}";
        const string Indirect = "{'name':'r','subject':'b','version':1}";
        const string Both = "'references':[{'name':'s','subject':'c','version':1}," + Direct + "]";

        _bench.Play($$"""
            POST /subjects/a/versions {'schema':'x:int'} => 200
            POST /subjects/b/versions {'schema':'x:text'} => 200
            POST /subjects/c/versions {'schema':'y:t','references':[{{Indirect}}]} => 200
            POST /subjects/d/versions {'schema':'z:t','references':[{{Indirect}}]} => 200
            POST /subjects/d/versions?normalize=true {'schema':'z:t',{{Both}}} => 409
            POST /subjects/d/versions {'schema':'z:t',{{Both}}} => 200 'version':2
            """);
    }

    [Fact]
    public void An_import_keeps_ids_and_versions_and_overwrites_nothing() => _bench.Play("""
        POST /subjects/a/versions {'schema':'x:t','id':7} => 422 42205
        PUT /mode {'mode':'IMPORT'} => 200 IMPORT
        POST /subjects/a/versions {'schema':'x:t'} => 422 42205
        POST /subjects/a/versions {'schema':'x:t','id':7,'version':4} => 200 'version':4,'id':7
        POST /subjects/a/versions {'schema':'x:t','id':7,'version':4} => 200 'version':4,'id':7
        POST /subjects/a/versions {'schema':'x:other','id':5,'version':2} => 200 'version':2,'id':5
        POST /subjects/b/versions {'schema':'y:t','id':7} => 422 already names another schema
        POST /subjects/a/versions {'schema':'y:t','id':9,'version':4} => 422 has id 7
        PUT /mode {'mode':'READWRITE'} => 200
        POST /subjects/a/versions {'schema':'y:t'} => 200 'version':5,'id':8
        PUT /mode/a {'mode':'IMPORT'} => 422 force=true
        PUT /mode/a?force=true {'mode':'IMPORT'} => 200
        POST /subjects/a/versions {'schema':'z:t','id':2147483647} => 200
        POST /subjects/b/versions {'schema':'w:t'} => 422 No id is left
        """);

    [Fact]
    public void A_read_only_mode_refuses_changes_but_confirms_known_schemas() => _bench.Play("""
        POST /subjects/a/versions {'schema':'x:t'} => 200
        PUT /mode {'mode':'CLOSED'} => 422 42204
        PUT /mode {'mode':'READONLY'} => 200
        GET /mode/a => 404 40409
        POST /subjects/a/versions {'schema':'x:t'} => 200 'id':1
        POST /subjects/a/versions {'schema':'y:t'} => 422 42205
        DELETE /subjects/a => 422 42205
        PUT /config/a {'compatibility':'NONE'} => 422 42205
        PUT /mode/a {'mode':'READWRITE'} => 200
        POST /subjects/a/versions {'schema':'y:t'} => 200
        PUT /mode {'mode':'READONLY_OVERRIDE'} => 200
        POST /subjects/a/versions {'schema':'z:t'} => 422 42205
        DELETE /mode => 200 READONLY_OVERRIDE
        DELETE /mode/a => 200 READWRITE
        """);

    [Fact]
    public void Missing_features_are_refused_by_name_unless_they_are_empty() => _bench.Play("""
        POST /subjects/a/versions {'schema':'x:t','id':-1,'metadata':{'tags':{}},'ruleSet':null} => 200
        POST /subjects/a/versions {'schema':'x:t','ruleSet':{'domainRules':[{}]}} => 422 ruleSet
        POST /subjects/a/versions {'schema':'x:t','schemaTagsToAdd':[{}]} => 422 schemaTagsToAdd
        POST /subjects/a/versions {'schema':'x:t','ofANewerClient':1} => 200
        PUT /config/a {'defaultRuleSet':{'domainRules':[{}]}} => 422 defaultRuleSet
        PUT /config/a {'compatibilityPolicy':'LENIENT'} => 422 compatibilityPolicy
        PUT /config/a {'compatibilityPolicy':'STRICT'} => 200
        PUT /config/a {'compatability':'FULL'} => 422 42203
        GET /schemas?lifecycle=STRONG => 422 lifecycle
        GET /exporters => 404 exporters
        GET /associations/resources/-/orders => 404 associations
        """);

    [Fact]
    public void Responses_have_the_details_of_Confluent_8() => _bench.Play("""
        POST /subjects/a/versions {'schema':'x:t'} => 200 'schemaType':'AVRO'
        POST /subjects/a/versions {'schema':'x:u'} => 409 Schema being registered is incompatible with
        GET /schemas/ids/1 => 200 {'subject':'a','version':1,'guid':
        GET /subjects/a/versions/1 => 200 'ts':
        GET /v1/metadata/id => 200 'clusters':{'kafka-cluster':'
        GET /v1/metadata/version => 200 'commitId'
        POST /compatibility/subjects/none/versions/1 {'schema':'x:t'} => 404 40402
        POST /compatibility/subjects/a/versions/1 {'schema':'x'} => 422 42201
        POST /compatibility/subjects/a/versions/1?verbose=true {'schema':'x'} => 200 false,'messages':['Inv
        DELETE /subjects/a => 200
        POST /subjects/a/versions {'schema':'y:t'} => 200
        GET /subjects/a/versions?deletedAsNegative=true => 200 [-1,2]
        """);

    [Fact]
    public void Reads_and_bad_requests_create_no_topic()
    {
        _bench.Play($$"""
            GET /subjects => 200 []
            GET /subjects?limit=many => 400 a whole number
            PUT /subjects/a => 405 POST, DELETE
            POST /subjects/a/versions => 400
            POST /subjects/a/versions [] => 400
            POST /subjects/a/versions {'type':'record'} => 422 in the field schema
            POST /subjects/a/versions {'schema':{'type':'int'} } => 400 must be a string
            POST /subjects/a/versions {'schema':'\ud800'} => 400 valid Unicode
            POST /subjects/a/versions {'schema':'x'} => 422 x has no type
            POST /subjects/a/versions {'schema':'x:t','schemaType':'XML'} => 422 XML is unknown
            POST /subjects/a/versions {'schema':'x:t','references':[null]} => 400
            POST /subjects/a/versions {'schema':'x:{{new string('t', RegistryLimits.SchemaBytes)}}'}
                => 422 42209
            POST /subjects/a/versions {{new string('[', 10_000)}} => 400
            """);

        Assert.Empty(_bench.Nodes.Node(_bench.Nodes.Controller).Metadata.Image.Topics);
    }
}
