using System;
using System.IO;
using Testbed.Testing.Simulation.Capture;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>A connector's configuration is accepted as people save it, or refused by name.</summary>
public sealed class ConnectorSetupTests
{
    [Theory]
    [InlineData("tabel.include.list=x", "has not built tabel.include.list")]
    [InlineData("column.mask.with.3.chars=x", "has not built column.mask.with.3.chars")]
    [InlineData("provide.transaction.metadata=true", "provide.transaction.metadata=true")]
    [InlineData("connector.class=MySqlConnector", "connector.class=MySqlConnector")]
    [InlineData("value.converter=io.confluent.connect.avro.AvroConverter", "AvroConverter")]
    [InlineData("transforms=u ~type=my.Own", "transforms.u.type=my.Own")]
    [InlineData("topic.prefix=", "needs the setting topic.prefix")]
    [InlineData("topic.prefix=${PREFIX}", "Replace the placeholder")]
    [InlineData("table.include.list=(", "table.include.list=(")]
    [InlineData("table.include.list=a table.exclude.list=b", "Give only that or table.include.list")]
    [InlineData("slot.name=outbox-slot", "slot.name=outbox-slot. Debezium takes only")]
    [InlineData("poll.interval.ms=0", "at least 1")]
    [InlineData("producer.override.partitioner.class=x", "producer.override.partitioner.class")]
    [InlineData(Captured.Outbox + "~route.topic.replacement=${TOPIC}", "has no group TOPIC")]
    [InlineData(Captured.Unwrap + "~drop.fields.header.name=x", "transforms.u.drop.fields.header.name")]
    public void A_setting_is_refused_by_name(string settings, string expected) => Assert.Contains(
        expected,
        Assert.Throws<FormatException>(() => new ConnectorSetup(Captured.Connector(settings), [])).Message);

    [Theory]
    [InlineData("missing.json", "finds no file")]
    [InlineData("[{}]", "one JSON object")]
    [InlineData("{ broken", "one JSON object")]
    public void Other_text_is_refused(string text, string expected) =>
        Assert.Contains(
            expected, Assert.Throws<FormatException>(() => new ConnectorSetup(text, [])).Message);

    [Fact]
    public void A_saved_request_is_read_and_its_idle_settings_are_named()
    {
        using var folder = new TemporaryFolder();
        var path = Path.Combine(folder.Path, "connector.json");
        File.WriteAllText(path, """
            { "name": "orders", "config": {    // for the REST API
              "topic.prefix": "p", "poll.interval.ms": 20, "database.password": "${env:SECRET}",
              "database.dbname": "shop", "value.converter.schemas.enable": false, "table.whitelist": "x", } }
            """);

        var setup = new ConnectorSetup(path, ["offset.flush.interval.ms=5"]);

        Assert.Equal(("orders", 20, 5), (setup.Name, setup.PollMs, setup.FlushMs));
        Assert.Contains(
            "ignores value.converter.schemas.enable, table.whitelist", Assert.Single(setup.Notes));
        Assert.Throws<FormatException>(() => setup.DatabaseFor("other"));
    }
}
