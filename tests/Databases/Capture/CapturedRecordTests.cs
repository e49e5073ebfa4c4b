using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Simulation.Matching;
using Xunit;
using static Testbed.Tests.Databases.Captured;

namespace Testbed.Tests.Databases;

/// <summary>The expected records follow the manual and the tests of Debezium 3.0.</summary>
public sealed class CapturedRecordTests
{
    private const string Table = "create table t (id int primary key, s text not null);";
    private const string Life = "insert into t values (1, 'a'); update t set s = 'b'; delete from t;";
    private const string Row = Table + "insert into t values (1, 'a');";
    private const string Full = "alter table t replica identity full;";
    private const string Connect = "org.apache.kafka.connect.transforms";
    private const string Events = "create table t (id int primary key, aggregatetype text, aggregateid text, "
        + "type text, payload jsonb, raw bytea, at timestamptz)";

    private const string Event = """
        insert into t values (7, 'Order', 'o1', 'Paid', '{"a": 1.50, "b": null, "c": []}', 'xy', now());
        update t set type = ''; delete from t
        """;

    [FactWith(Need.Postgres)]
    public void The_envelope_has_the_fields_of_debezium()
    {
        var line = Assert.Single(Of("", Table, "insert into t values (1, 'a')"));

        Assert.Equal(
            "p.public.t-0 {'id':1} {'before':null,'after':{'id':1,'s':'a'},'source':{'version':'3.0.8.Final',"
            + "'connector':'postgresql','name':'p','ts_ms':#13,'snapshot':'false','db':'shop','sequence':"
            + @"'[null,\'#8\']','ts_us':#16,'ts_ns':#19,'schema':'public','table':'t','txId':#4,'lsn':#8,"
            + "'xmin':null},'transaction':null,'op':'c','ts_ms':#13,'ts_us':#16,'ts_ns':#19}",
            Regexes.Of(@"\d{4,}").Replace(line, static digits => $"#{digits.Length}"));
    }

    [TheoryWith(Need.Postgres)]
    [InlineData("", Table, Life, "1 null 1a c|1 null 1b u|1 1 null d|1 -")]
    [InlineData("tombstones.on.delete=false", Table + Full, Life, "1 null 1a c|1 1a 1b u|1 1b null d")]
    [InlineData("skipped.operations=u,d", Table, Life, "1 null 1a c")]
    [InlineData("snapshot.mode=never", Row, "update t set id = 2",
        "1 1 null d __debezium.newkey=2|1 - __debezium.newkey=2|2 null 2a c __debezium.oldkey=1")]
    [InlineData("snapshot.mode=initial_only", Row, "delete from t", "1 null 1a r")]
    [InlineData("skip.messages.without.change=true", Row + Full, "update t set s = s", "1 null 1a r")]
    [InlineData("plugin.name=pgoutput skipped.operations=none", Table, "truncate t", "- null null t")]
    [InlineData("plugin.name=pgoutput", Table, "truncate t", "")]
    [InlineData("plugin.name=pgoutput",
        Table + "create publication dbz_publication for table t with (publish = 'insert')",
        Life, "1 null 1a c")]
    [InlineData("plugin.name=pgoutput", Table + "create publication dbz_publication", Life, "")]
    [InlineData("", "create table t (id int, s text)", Life, "- null 1a c|- null 1b u")]
    [InlineData("message.key.columns=public.t:id,s column.exclude.list=.*s", Row, "", "1a null 1 r")]
    [InlineData("table.exclude.list=PUBLIC.T", Row, "delete from t", "")]
    [InlineData("topic.prefix= database.server.name=p table.whitelist=public.other", Row, "", "")]
    [InlineData("", Table, $"begin; {Life} rollback", "")]
    [InlineData("", "", $"set synchronous_commit = off; {Row}", "1 null 1a c")]
    [InlineData("", "", $"{Row} drop table t", "- null 1a c")]
    public void Each_operation_gives_its_records(string settings, string schema, string sql, string expected)
    {
        var lines = Of(settings, schema, sql)
            .Select(static one => Regexes.Of(",'after':|,'source'.*'op':").Replace(one, " "))
            .Select(static one => Regexes.Of(@"^p.public.t-0 |,'ts_ms[^}]*|'\w+':|[{}',]").Replace(one, ""));

        Assert.Equal(expected, string.Join('|', lines));
    }

    [TheoryWith(Need.Postgres)]
    [InlineData("", "")]
    [InlineData("~drop.tombstones=false ~add.headers=op", "- __op=d")]
    [InlineData("~delete.handling.mode=none", "null")]
    [InlineData("~delete.handling.mode=rewrite ~add.fields=op,source.db,table:t",
        "{'id':1,'s':'','__deleted':'true','__op':'d','__source_db':'shop','__t':'t'}")]
    [InlineData("~delete.tombstone.handling.mode=rewrite-with-tombstone",
        "{'id':1,'s':'','__deleted':'true'}|-")]
    public void The_new_state_of_a_deleted_row_depends_on_the_mode(string settings, string expected)
    {
        var lines = Of($"snapshot.mode=no_data {Unwrap} {settings}", Row, "delete from t");

        Assert.Equal(expected, string.Join('|', lines).Replace("p.public.t-0 {'id':1} ", ""));
    }

    [TheoryWith(Need.Postgres)]
    [InlineData("", @"outbox.event.Order-0 'o1' '{\'a\': 1.50, \'b\': null, \'c\': []}' id=7")]
    [InlineData($"key.converter={Strings} value.converter={Strings} ~route.topic.replacement=$1.v1",
        "Order.v1-0 o1 {'a': 1.50, 'b': null, 'c': []} id=7")]
    [InlineData(
        "~table.expand.json.payload=true ~table.fields.additional.placement=type:header:t,id:envelope",
        "outbox.event.Order-0 'o1' {'payload':{'a':1.5},'id':7} id=7 t=Paid")]
    [InlineData("~table.field.event.payload=raw value.converter=io.debezium.converters.ByteBufferConverter",
        "outbox.event.Order-0 'o1' xy id=7")]
    [InlineData("~route.by.field=Type",
        "Debezium stops at an insert into t. There is no field Type, only id")]
    [InlineData("~table.field.event.timestamp=at", "must be a timestamp without time zone")]
    [InlineData("~route.by.field=Type errors.tolerance=all heartbeat.interval.ms=1",
        "__debezium-heartbeat.p-0 {'serverName':'p'} {'ts_ms':")]
    [InlineData("plugin.name=pgoutput publication.autocreate.mode=disabled",
        "dbz_publication does not exist")]
    public void The_outbox_router_publishes_only_the_insert(string settings, string expected) =>
        Assert.Contains(expected, Assert.Single(Of(Outbox + settings, Events, Event)));

    [TheoryWith(Need.Postgres)]
    [InlineData($@"#type={Connect}.RegexRouter #regex=(\w+)\.(\w+)\.(\w+) #replacement=$3_$1",
        "t_p-0 {'id':1}")]
    [InlineData($"#type={Connect}.RegexRouter #regex=public #replacement=x", "p.public.t-0 {'id':1}")]
    [InlineData($"#type={Connect}.ExtractField$Key #field=id", "p.public.t-0 1")]
    [InlineData($"#type={Connect}.ValueToKey #fields=s", "p.public.t-0 {'s':'a'}")]
    [InlineData($"#type={Connect}.Filter #predicate=q predicates=q "
        + $"predicates.q.type={Connect}.predicates.RecordIsTombstone", "p.public.t-0 {'id':1}")]
    [InlineData("#type=io.debezium.transforms.ByLogicalTableRouter #topic.regex=.* #topic.replacement=all",
        "all-0 {'id':1,'__dbz__physicalTableIdentifier':'p.public.t'}")]
    public void A_transform_changes_the_topic_or_the_key(string settings, string expected) => Assert.Equal(
        [expected + " {'id':1,'s':'a'}"],
        Of($"{Unwrap} transforms=u,v {settings.Replace("#", "transforms.v.")}", Row, ""));

    [TheoryWith(Need.Postgres)]
    [InlineData("move", "{'id':1} kind=a")]
    [InlineData("copy", "{'id':1,'s':'a'} kind=a")]
    public void A_field_becomes_a_header(string operation, string expected)
    {
        var settings = $"#type={Connect}.HeaderFrom$Value #fields=s #headers=kind #operation={operation}";

        var lines = Of($"{Unwrap} transforms=u,v {settings.Replace("#", "transforms.v.")}", Row, "");

        Assert.Equal([$"p.public.t-0 {{'id':1}} {expected}"], lines);
    }

    [TheoryWith(Need.Postgres)]
    [InlineData("t", true)]
    [InlineData("public.t", false)]
    public void A_connector_without_changes_gets_a_warning(string table, bool warns)
    {
        object[] arguments = [Connector($"table.include.list={table}"), Row, "", new List<string>()];

        var names = Worlds.Run(typeof(Captured), "Test", arguments).Journal.Tally.Names;

        Assert.Equal(warns, string.Concat(names.Warnings()).Contains("captured no change"));
    }

    [TheoryWith(Need.Postgres)]
    [InlineData("", "__debezium_unavailable_value")]
    [InlineData(Full, "xxxx")]
    public void An_unchanged_large_value_needs_the_full_identity(string identity, string expected)
    {
        var schema = $"{Table} {identity} alter table t alter s set storage external";

        var lines = Of(Unwrap, schema, "insert into t values (1, repeat('x', 9000)); update t set id = 1");

        Assert.Contains($"'s':'{expected}", lines[1]);
    }

    /// <summary>The partitions are those that the Java client of Kafka 4.3 chooses.</summary>
    [FactWith(Need.Postgres)]
    public void A_created_topic_has_the_keys_where_java_puts_them()
    {
        var settings = "#default.partitions=2 #default.replication.factor=3 #groups=g #g.include=.*t "
            + "#g.partitions=5 #g.cleanup.policy=compact";

        var lines = Of(
            settings.Replace("#", "topic.creation."),
            Table,
            "insert into t select generate_series(1, 8), ''");

        var words = lines.Select(static one => one.Split(' ')).OrderBy(static one => one[1]);
        Assert.Equal("14124123", string.Concat(words.Select(static one => one[0][^1])));
    }
}
