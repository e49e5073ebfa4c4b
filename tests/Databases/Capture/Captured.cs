using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Text.Json;
using Testbed.Testing.Simulation;

namespace Testbed.Tests.Databases;

/// <summary>Runs SQL beside one connector, and returns its records as lines.</summary>
internal sealed class Captured(string connector, string schema, string sql, List<string> lines)
{
    public const string Unwrap =
        " transforms=u transforms.u.type=io.debezium.transforms.ExtractNewRecordState ";

    public const string Outbox = " transforms=u transforms.u.type=io.debezium.transforms.outbox.EventRouter ";
    public const string Json = "org.apache.kafka.connect.json.JsonConverter";
    public const string Strings = "org.apache.kafka.connect.storage.StringConverter";

    /// <summary>Makes JSON of settings with spaces between them. "~" stands for "transforms.u.".</summary>
    public static string Connector(string settings) => JsonSerializer.Serialize(
        $"topic.prefix=p database.dbname=shop {settings}".Replace("~", "transforms.u.")
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(static one => one.Split('=', 2))
            .GroupBy(static one => one[0])
            .ToDictionary(static same => same.Key, static same => same.Last()[1]));

    /// <summary>Each line is "topic-partition key value headers", with ' for ".</summary>
    public static List<string> Of(string settings, string schema, string sql, string? shared = null)
    {
        List<string> lines = [];
        var run = Worlds.Run(
            typeof(Captured), nameof(Test), [Connector(settings), schema, sql, lines], sharedServer: shared);
        return run.World.Violation is { } violation ? [$"{violation.Promise}"] : lines;
    }

    private static string Show(byte[]? bytes) =>
        bytes is null ? "-" : Encoding.UTF8.GetString(bytes).Replace('"', '\'');

    private void Test(SimulatedCluster cluster)
    {
        var database = cluster.UsePostgres(schemaSql: schema);
        database.CaptureChanges(
            connector, "key.converter.schemas.enable=false", "value.converter.schemas.enable=false");
        database.Execute(sql);
        cluster.RunUntilQuiet();
        var topics = cluster.Scenario.Cluster.Partitions.Select(static one => one.Topic).Distinct();
        foreach (var topic in topics.Except(["__consumer_offsets"]).Order(StringComparer.Ordinal).ToList())
        {
            lines.AddRange(cluster.ReadRecords<byte[], byte[]>(topic).Select(record =>
                $"{topic}-{record.Partition.Value} {Show(record.Message.Key)} {Show(record.Message.Value)}"
                + string.Concat(
                    record.Message.Headers.Select(static one => $" {one.Key}={Show(one.GetValueBytes())}"))));
        }
    }
}
