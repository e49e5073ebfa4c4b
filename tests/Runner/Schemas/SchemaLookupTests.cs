using System;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Xunit;

namespace Testbed.Tests.Runner;

/// <summary>Which schemas a lookup takes for the same.</summary>
public sealed class SchemaLookupTests
{
    private const string Rules = """
        syntax='proto3'; package p; import 'google/protobuf/descriptor.proto';
        message R { sint32 n=1; repeated string s=2; R r=3; float f=4; E e=5; map<string,bool> m=6; }
        enum E { A=0; B=1; } extend google.protobuf.FileOptions { R r=1000; int32 i=1001; }
        """;

    [Theory]
    [InlineData("'double','default':0.00", "'double','default':0", true)]
    [InlineData("'double','default':'0.1'", "'double','default':0.10000000000000001", true)]
    [InlineData("{'type':'int','name':'n'}", "'int'", true)]
    [InlineData("{'type':'map','values':'R','namespace':'n'}", "{'type':'map','values':'R'}", true)]
    [InlineData("'int','aliases':['a','b'],'doc':''", "'int','aliases':['b','a']", true)]
    [InlineData("'long','default':9007199254740993", "'long','default':9007199254740992", false)]
    [InlineData("'null','default':null", "'null'", false)]
    [InlineData("'string','default':''", "'string'", false)]
    [InlineData("'int','doc':'a'", "'int'", false)]
    [InlineData("'int','aliases':['a']", "'int'", false)]
    [InlineData("'int','custom':1", "'int'", false)]
    [InlineData("{'type':'int','logicalType':'date'}", "'int'", false)]
    [InlineData("['int','null']", "['null','int']", false)]
    [InlineData("{'type':'fixed','name':'F','size':1}", "{'type':'fixed','name':'F','size':2}", false)]
    [InlineData("{'type':'fixed','name':'F','size':1}", "{'type':'fixed','name':'n.F','size':1}", false)]
    public void Avro_fields_are_compared_by_their_meaning(string one, string other, bool isSame)
    {
        Assert.Equal(isSame, Key(one) == Key(other));

        static string Key(string type) =>
            KeyOf(new("AVRO", $"{{'type':'record','name':'R','fields':[{{'name':'f','type':{type}}}]}}"));
    }

    [Theory]
    [InlineData("(r) = { s: 'a' 'b'; n: -0x1 }", "C23E06080112026162")]
    [InlineData("(p.r).r.e = B; option (.p.r).n = 1", "C23E0608021A022801")]
    [InlineData("(r).s = ['a', 'b']", "C23E06120161120162")]
    [InlineData("(r) = { n: 0 r < f: 1.5f > }", "C23E071A05250000C03F")]
    [InlineData("(r) = { m: [{ value: t, key: 'a' }] }", "C23E0732050A01611001")]
    [InlineData("(i) = 0", "C83E00")]
    public void A_custom_option_is_the_same_as_text_and_as_an_extension(string option, string hex)
    {
        var text = new SampleSchema("PROTOBUF", $"{Rules} option {option};");
        var file = DescriptorOf(new("PROTOBUF", Rules));
        file.Options = FileOptions.Parser.ParseFrom(Convert.FromHexString(hex));

        Assert.Equal(hex, Convert.ToHexString(DescriptorOf(text).Options.ToByteArray()));
        Assert.Equal(KeyOf(text), KeyOf(SchemaOf(file)));
        Assert.NotEqual(KeyOf(text), KeyOf(new("PROTOBUF", Rules)));
    }

    [Theory]
    [InlineData("(unknown) = 1")]
    [InlineData("(i).n = 1")]
    [InlineData("(r) = { n: x }")]
    public void An_option_that_the_imports_do_not_explain_stays_text(string option) =>
        Assert.Contains(option, KeyOf(new("PROTOBUF", $"{Rules} option {option};")));

    /// <summary>Python's serializer counts a map's entry, so it gives Paid the index 1.</summary>
    [Theory]
    [InlineData("", true)]
    [InlineData("message Refunded { int32 refund=1; }", false)]
    public void A_map_before_nested_messages_does_not_change_their_indexes(string second, bool isFound)
    {
        var body = "map<bool,bool> m=1; message Paid { int32 cents=1; }" + second;
        var text = new SampleSchema("PROTOBUF", $"syntax='proto3'; message M {{ {body} }}");
        var file = DescriptorOf(text);
        var nested = file.MessageType[0].NestedType;
        nested.Insert(0, nested[^1]);
        nested.RemoveAt(nested.Count - 1);
        var sent = SchemaOf(file);
        byte[] paid = [4, 0, 2, 8, 5];

        Assert.Equal(isFound, KeyOf(text) == KeyOf(sent));
        Assert.Equal("{'cents':5}", (isFound ? text : sent).Decode(paid));
        Assert.Equal("{'cents':5}", new SampleSchema("PROTOBUF", sent.Parsed.Normalized).Decode(paid));
        Assert.Equal(
            isFound, text.Parsed.StoredKey(normalizes: true) == sent.Parsed.LookupKey(normalizes: true));
    }

    private static string KeyOf(SampleSchema schema) => schema.Parsed.LookupKey(normalizes: false);

    private static SampleSchema SchemaOf(FileDescriptorProto file) =>
        new("PROTOBUF", file.ToByteString().ToBase64());

    private static FileDescriptorProto DescriptorOf(SampleSchema schema) =>
        FileDescriptorProto.Parser.ParseFrom(ByteString.FromBase64(schema.Parsed.Formatted("serialized")));
}
