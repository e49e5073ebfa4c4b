using System.Linq;
using Xunit;
using static Testbed.Tests.Databases.Captured;

namespace Testbed.Tests.Databases;

/// <summary>Each type has Debezium's form, in a snapshot and in a change.</summary>
public sealed class CapturedTypeTests
{
    private const string Modes = "decimal.handling.mode=string time.precision.mode=connect "
        + "interval.handling.mode=string binary.handling.mode=hex";

    private static readonly (string Type, string Text, string Usual, string? InModes)[] Values =
    [
        ("timestamp", "2018-06-20 15:13:16.945104", "1529507596945104", "1529507596945"),
        ("timestamp(3)", "1936-10-25 22:10:12.608", "-1047174587392", null),
        ("timestamptz", "2016-11-04 13:51:30.12+02", "'2016-11-04T11:51:30.120000Z'", null),
        ("timestamptz", "-infinity", "'-infinity'", null),
        ("date", "2016-11-04", "17109", null),
        ("time", "24:00:00", "86400000000", "86400000"),
        ("timetz", "13:51:30.123+02", "'11:51:30.123Z'", null),
        ("interval", "P1Y2M3DT4H5M6.78S", "37091106780000", "'P1Y2M3DT4H5M6.78S'"),
        ("numeric(5,2)", "1.28", "'AIA='", "'1.28'"),
        ("numeric", "10.10", "{'scale':1,'value':'ZQ=='}", "'10.10'"),
        ("money", "1234.11", "'AeIT'", "'1234.11'"),
        ("bytea", @"\x010203", "'AQID'", "'010203'"),
        ("bit(24)", "000000110000001000000001", "'AQID'", null),
        ("bool", "f", "false", null),
        ("char(3)", "a", "'a  '", null),
        ("text", "it''s x[y]:null\n", @"'it's x[y]:null\n'", null),
        ("text[]", "{\"a,b\",NULL,\"NULL\",\"\"}", "['a,b',null,'NULL','']", null),
        ("mood", "glad", "'glad'", null),
        ("amount", "1.28", "'AIA='", "'1.28'"),
    ];

    [TheoryWith(Need.Postgres)]
    [InlineData("")]
    [InlineData(Modes)]
    public void Each_type_has_its_form(string modes)
    {
        var columns = Values.Select(static (one, index) => $"'{one.Text}'::{one.Type} as \"C {index}\"");
        var schema = "create type mood as enum ('glad'); create domain amount as numeric(5,2);"
            + $"create table \"My T\" as select {string.Join(',', columns)}, circle '0,0,1' as unknown";

        var lines = Of(Unwrap + modes, schema, "insert into \"My T\" table \"My T\"");

        var members =
            Values.Select((one, at) => $"'C {at}':{(modes is "" ? null : one.InModes) ?? one.Usual}");
        Assert.All(lines, line => Assert.Equal($"p.public.My_T-0 - {{{string.Join(',', members)}}}", line));
        Assert.Equal(2, lines.Count);
    }

    /// <summary>The converters of Kafka Connect 4.3 have written these texts for the same struct.</summary>
    [TheoryWith(Need.Postgres)]
    [InlineData(Json, "{'schema':{'type':'struct','fields':[{'type':'int32','optional':false,'default':0,"
        + "'field':'id'},{'type':'string','optional':true,'field':'s'},{'type':'string','optional':true,"
        + "'default':'new','field':'d'},{'type':'bytes','optional':true,'name':'org.apache.kafka.connect.data"
        + ".Decimal','version':1,'parameters':{'scale':'2','connect.decimal.precision':'9'},'field':'n'},"
        + "{'type':'array','items':{'type':'double','optional':true},'optional':true,'field':'f'},{'type':"
        + "'float','optional':true,'field':'r'},{'type':'boolean','optional':true,'field':'b'}],'optional':"
        + @"true,'name':'p.public.t.Value'},'payload':{'id':1,'s':'ä<\'\\\u001F\uD83D\uDE00','d':'new',"
        + "'n':'+x4=','f':[1.0,1.0E7,1.2E-4,1234567.5,'NaN',null],'r':0.1,'b':true}}")]
    [InlineData($"{Json} #schemas.enable=false #decimal.format=NUMERIC #replace.null.with.default=false",
        @"{'id':1,'s':'ä<\'\\\u001F\uD83D\uDE00','d':null,'n':-12.50,"
        + "'f':[1.0,1.0E7,1.2E-4,1234567.5,'NaN',null],'r':0.1,'b':true}")]
    [InlineData(Strings, "Struct{id=1,s=ä<'\\\u001f\U0001F600,n=-12.50,"
        + "f=[1.0, 1.0E7, 1.2E-4, 1234567.5, NaN, null],r=0.1,b=true}")]
    public void A_converter_writes_the_bytes_of_kafka_connect(string converter, string expected)
    {
        var lines = Of(
            $"{Unwrap} value.converter={converter.Replace("#", "value.converter.")}",
            "create table t (id serial, s text, d text default 'new', n numeric(9,2), "
                + "f float[], r real, b bool)",
            "insert into t values (1, 'ä<\"\\\u001f\U0001F600', null, -12.5, "
                + "'{1,1e7,0.00012,1234567.5,NaN,NULL}', 0.1, true)");

        Assert.Equal($"p.public.t-0 - {expected}", Assert.Single(lines));
    }

    [TheoryWith(Need.Postgres)]
    [InlineData("create table t as select point(1, 2) as place", "the column place of the type point")]
    [InlineData("select pg_logical_emit_message(true, 'audit', 'x')", "not built pg_logical_emit_message")]
    public void A_change_that_is_not_built_fails_by_name(string sql, string expected) =>
        Assert.Contains(expected, Assert.Single(Of("plugin.name=pgoutput errors.tolerance=all", "", sql)));
}
