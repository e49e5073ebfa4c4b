using System.Text.Json;
using Xunit;

namespace Testbed.Tests.Runner;

/// <summary>The rules of docs/reference/schema-formats.md for JSON Schema.</summary>
public sealed class JsonSchemaTests
{
    private const string Text = "{'type':'string'}";
    private const string HasA = "'properties':{'a':" + Text + "}";
    private const string ToTree = "{'$ref':'tree'}";
    private const string Closed = "'additionalProperties':false";

    /// <summary>The value shows that the schemas differ, so each row also tests the validation.</summary>
    [Theory]
    [InlineData("'type':'integer'", "'type':'number'", "1.5", "TYPE_NARROWED")]
    [InlineData("'type':'string'", "'type':['string','null']", "null", "TYPE_NARROWED")]
    [InlineData("'enum':[1]", "'enum':[1.0,2]", "2", "refuses 2")]
    [InlineData("'const':'a'", "'type':'string'", "'b'", "ENUM")]
    [InlineData("'minLength':2", "'minLength':1", "'😀'", "MIN_LENGTH")]
    [InlineData("'maxLength':1", "", "'ab'", "MAX_LENGTH")]
    [InlineData("'pattern':'^(?!b)'", "", "'b'", "PATTERN")]
    [InlineData("'minimum':2", "'minimum':-1e308", "1", "MINIMUM")]
    [InlineData("'maximum':9007199254740992", "'maximum':9007199254740993", "9007199254740993", "MAXIMUM")]
    [InlineData("'exclusiveMaximum':1", "'maximum':1", "1", "EXCLUSIVE_MAXIMUM")]
    [InlineData("'minimum':1,'exclusiveMinimum':true", "'minimum':1", "1", "EXCLUSIVE_MINIMUM")]
    [InlineData("'multipleOf':0.2", "'multipleOf':0.1", "0.3", "MULTIPLE_OF")]
    [InlineData("'minProperties':1", "", "{}", "MIN_PROPERTIES")]
    [InlineData("'maxProperties':0", "'maxProperties':1", "{'a':1}", "MAX_PROPERTIES")]
    [InlineData("'required':['a']", "", "{}", "'a'.*REQUIRED_ATTRIBUTE_ADDED")]
    [InlineData(HasA, "", "{'a':1}", "'a'.*PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL")]
    [InlineData(Closed, $"{HasA},{Closed}", "{'a':''}", "'a'.*PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL")]
    [InlineData(Closed, "", "{'a':1}", "ADDITIONAL_PROPERTIES")]
    [InlineData($"{HasA},{Closed}", $"'additionalProperties':{Text}", "{'b':''}", "ADDITIONAL_PROPERTIES")]
    [InlineData($"{HasA},{Closed}", $"'patternProperties':{{'^a':{Text}}},{Closed}", "{'ab':''}", "TYPE")]
    [InlineData("'propertyNames':{'maxLength':1}", "", "{'ab':1}", "PROPERTY_NAMES")]
    [InlineData("'dependencies':{'a':['b']}", "'dependencies':{'a':[]}", "{'a':1}", "DEPENDENCY")]
    [InlineData("'dependentSchemas':{'a':{'minProperties':2}}", "", "{'a':1}", "DEPENDENCY")]
    [InlineData("'items':{'type':'integer'}", "'items':{'type':'number'}", "[0.5]", "#/items: ")]
    [InlineData($"'items':[true,{Text}]", "'items':[true]", "[1,1]", "ITEMS")]
    [InlineData(
        "'items':[{}],'additionalItems':false", "'prefixItems':[{},{}],'items':false", "[1,1]", "ITEMS")]
    [InlineData("'minItems':1", "", "[]", "MIN_ITEMS")]
    [InlineData("'maxItems':0", "'maxItems':1", "[1]", "MAX_ITEMS")]
    [InlineData("'uniqueItems':true", "", "[1,1.0]", "UNIQUE_ITEMS")]
    [InlineData($"'contains':{Text}", "'contains':true", "[1]", "CONTAINS")]
    [InlineData("'type':'string'", $"'oneOf':[{{'type':'null'}},{Text}]", "null", "TYPE")]
    [InlineData($"'anyOf':[{Text}]", $"'anyOf':[{{'type':'null'}},{Text}]", "null", "no branch for null")]
    [InlineData($"'oneOf':[true,{Text}]", $"'anyOf':[true,{Text}]", "''", "COMBINED_TYPE_CHANGED")]
    [InlineData($"'allOf':[{Text},{{'minLength':1}}]", $"'allOf':[{Text}]", "''", "MIN_LENGTH")]
    [InlineData("'not':{'type':'number'}", "'not':{'type':'integer'}", "0.5", "NOT_")]
    [InlineData($"'if':{Text},'then':{{'minLength':1}}", $"'if':{Text}", "''", "MIN_LENGTH")]
    [InlineData("'items':{'$ref':'#'},'maxItems':1", "'items':{'$ref':'#'}", "[[1,2]]", "MAX_ITEMS")]
    [InlineData($"'allOf':[{{{HasA}}}],'unevaluatedProperties':false", HasA, "{'b':1}", "PROPERTIES")]
    [InlineData(Closed, "'allOf':[{'properties':{'a':{}}}],'unevaluatedProperties':false", "{'a':1}", "'a'")]
    public void A_reader_may_be_wider_but_not_narrower(
        string narrow, string wide, string value, string reason)
    {
        Schema(wide).AssertReads(Schema(narrow), "");
        Schema(narrow).AssertReads(Schema(wide), reason);
        Assert.NotEmpty(Schema(wide).Encode(value));
        Assert.NotEmpty(Schema(narrow).Refusal(value));
    }

    [Theory]
    [InlineData("'properties':{'a':{'default':1}},'required':['a']")]
    [InlineData("'title':'t','description':'d','format':'email','default':1")]
    public void Annotations_and_a_required_property_with_a_default_may_be_added(string reader) =>
        Schema(reader).AssertReads(Schema(""), "");

    [Theory]
    [InlineData("item.json#/$defs/a~1b")]
    [InlineData("https://shop.test/item#price")]
    public void A_ref_finds_a_reference_by_name_or_by_id(string target)
    {
        var item = "{'$id':'https://shop.test/item','$defs':{'a/b':{'$anchor':'price','minimum':0}}}";
        var schema = new SampleSchema(
            "JSON", $"{{'properties':{{'prices':{{'items':{{'$ref':'{target}'}}}}}}}}", ("item.json", item));

        Assert.Equal("field prices[1]: expected minimum 0, found -1", schema.Refusal("{'prices':[1,-1]}"));
    }

    [Theory]
    [InlineData("'required':['a']", "'required':['b']", "undecided")]
    [InlineData("'required':['a'],'properties':{'a':{'const':1}}", "'properties':{'a':{'enum':[2,3]}}", "")]
    [InlineData("'properties':{'a':{'const':1}}", "'properties':{'a':{'const':2}}", "undecided")]
    [InlineData("'additionalProperties':false", "'required':['b']", "")]
    public void A_new_branch_of_oneOf_must_not_fit_the_old_values(string old, string added, string reason)
    {
        var writer = $"'oneOf':[{Text},{{'type':'object',{old}}}";

        Schema($"{writer},{{'type':'object',{added}}}]").AssertReads(Schema($"{writer}]"), reason);
    }

    [Fact]
    public void An_overlapping_anyOf_may_stay_within_one_branch_of_oneOf()
    {
        const string Either = "'type':'object','anyOf':[{'required':['a']},{'required':['b']}]";
        var reader = Schema($"'oneOf':[{Text},{{{Either}}}]");

        reader.AssertReads(Schema($"'oneOf':[{{{Either}}},{Text}]"), "");
        reader.AssertReads(Schema($"'oneOf':[{Text},{{{Either},'maxProperties':3}}]"), "");
        reader.AssertReads(Schema(Either), "");
        Schema(Either.Replace("anyOf", "oneOf")).AssertReads(Schema(Either), "COMBINED_TYPE_CHANGED");
    }

    [Theory]
    [InlineData(@"^\w+$", "Koeln", "Köln")]
    [InlineData("^[a-z]+$", "abc", "abc\n")]
    [InlineData(@"^[\d-.]+$", "1-2.", "৪")]
    [InlineData(@"^\D\W\S\s$", "৪é😀\uFEFF", "৪é😀\u0085")]
    [InlineData(@"\bln", "Köln", "Koeln")]
    [InlineData("^.$", "😀", "\r")]
    [InlineData("^[^a]{2}$", "b😀", "😀")]
    [InlineData(@"^\p{Letter}\P{gc=Lu}$", "éé", "éÉ")]
    [InlineData(@"^🐲+[😀-\u{1F64F}]$", "🐲🐲🙂", "🐲🐲")]
    [InlineData(@"^[^][$[]\$$", "\n[$", "\na$")]
    [InlineData("^[^]]$", "a", "]")]
    [InlineData("(?is)^a.$", "A\n", "b\n")]
    public void A_pattern_has_the_meaning_of_ECMA_262(string pattern, string valid, string invalid)
    {
        var schema = Schema($"'pattern':{JsonSerializer.Serialize(pattern)}");

        Assert.NotEmpty(schema.Encode(JsonSerializer.Serialize(valid)));
        Assert.Contains("expected a match", schema.Refusal(JsonSerializer.Serialize(invalid)));
    }

    [Theory]
    [InlineData("'$dynamicAnchor':'node'", "'$dynamicRef':'#node'")]
    [InlineData("'$recursiveAnchor':true", "'$recursiveRef':'#'")]
    public void A_dynamic_reference_leads_to_the_outermost_anchor(string anchor, string link)
    {
        var tree = ("tree", $"{{{anchor},'items':{{{link}}}}}");
        var everywhere = new SampleSchema("JSON", $"{{{anchor},'maxItems':1,'allOf':[{ToTree}]}}", tree);
        var atRoot = new SampleSchema("JSON", $"{{'maxItems':1,'allOf':[{ToTree}]}}", tree);

        Assert.NotEmpty(atRoot.Encode("[[1,2]]"));
        Assert.Contains("maxItems", everywhere.Refusal("[[1,2]]"));
        atRoot.AssertReads(everywhere, "");
        everywhere.AssertReads(atRoot, "MAX_ITEMS");
    }

    [Theory]
    [InlineData("http://json-schema.org/draft-07/schema#")]
    [InlineData("https://json-schema.org/draft/2019-09/schema")]
    [InlineData("https://json-schema.org/draft/2020-12/schema")]
    public void A_meta_schema_needs_no_reference(string uri) => Assert.StartsWith(
        "field not.minLength: ", Schema($"'$ref':'{uri}'").Refusal("{'not':{'minLength':-1}}"));

    [Fact]
    public void Only_normalization_sorts()
    {
        var schema = Schema("'title': 'é', 'maximum': 1.50").Parsed;

        Assert.Equal("""{"title":"é","maximum":1.50}""", schema.Canonical);
        Assert.Equal("""{"maximum":1.50,"title":"é"}""", schema.Normalized);
    }

    private static SampleSchema Schema(string keywords) => new("JSON", $"{{{keywords}}}");
}
