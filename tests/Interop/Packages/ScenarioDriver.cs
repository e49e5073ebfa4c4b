using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Testing;
using Testbed.Wire;

namespace Testbed.Tests.Interop.Packages;

/// <summary>Makes the calls of scenarios/all.txt with <see cref="TestCluster"/>.</summary>
internal sealed class ScenarioDriver : IAsyncDisposable
{
    private readonly List<RequestRule> _rules = [];
    private TestCluster? _cluster;

    public IDictionary<string, string> ClientConfig => Cluster.ClientConfig;

    private TestCluster Cluster => _cluster!;

    public async Task<string> Call(string line)
    {
        try
        {
            return (await Ask(line.Split(' '))).Replace('\n', ' ');
        }
        catch (TestClusterException error)
        {
            return $"error: {error.Message}";
        }
    }

    public ValueTask DisposeAsync() => _cluster?.DisposeAsync() ?? default;

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static TimeSpan Millis(string text) => TimeSpan.FromMilliseconds(Number(text));

    private static T Named<T>(string name)
        where T : struct, Enum => Enum.Parse<T>(name.Replace("_", "").Replace("-", ""), ignoreCase: true);

    private static string Hex(byte[]? bytes) => bytes is null ? "null" : Convert.ToHexStringLower(bytes);

    private static string Show(StoredRecord it) =>
        $"{it.Partition}:{it.Offset}:{it.Key ?? "null"}={it.Value ?? "null"}";

    private static string Show(IEnumerable<StoredRecord> records) =>
        $"[{string.Join(", ", records.Select(Show))}]";

    private static string Describe(StoredRecord record) => string.Join(
        ' ',
        [
            Show(record), Hex(record.KeyBytes), Hex(record.ValueBytes),
            .. record.Headers.Select(it => $"{it.Key}={it.Value} {Hex(record.HeaderBytes[it.Key])}"),
            $"{record.Timestamp.ToUnixTimeMilliseconds()}",
        ]);

    private static TestClusterOptions With(TestClusterOptions options, string word) =>
        word.Split('=', 3) switch
        {
            ["brokers", var count] => options with { Brokers = Number(count) },
            ["firstBrokerId", var id] => options with { FirstBrokerId = Number(id) },
            ["topics", var topic] => options with { Topics = [topic] },
            ["settings", var name, var value] => options with { Settings = Pair(name, value) },
            ["ports", var port] => options with { Ports = [Number(port)] },
            ["registryPort", var port] => options with { RegistryPort = Number(port) },
            ["controlPort", _] => options,    // a cluster in the test's process has no routes
            ["sasl", var mechanism] => options with { Sasl = Named<TestSasl>(mechanism) },
            ["users", var name, var password] => options with { Users = Pair(name, password) },
            ["tls", _] => options with { Tls = true },
            ["containerHost", var host] => options with { ContainerHost = host },
            ["syncTopicCreation", _] => options with { SyncTopicCreation = true },
            ["cleanEachTest", _] => options with { CleanEachTest = true },
            ["keepData", _] => options with { KeepData = true },
            _ => throw new ArgumentException(word, nameof(word)),
        };

    private static Dictionary<string, string> Pair(string name, string value) => new() { [name] = value };

    private async Task<string> Ask(string[] words) => words switch
    {
        ["addresses"] => $"{Cluster.BootstrapServers} {Cluster.SchemaRegistryUrl} "
            + $"{Cluster.ContainerBootstrapServers ?? "null"} {Cluster.ContainerSchemaRegistryUrl ?? "null"}",
        ["security"] => $"{ClientConfig["security.protocol"]} {ClientConfig["sasl.mechanism"]}",
        ["leader", var topic, var partition] => $"{await Cluster.LeaderOf(topic, Number(partition))}",
        ["register", var subject, var schema, var type] =>
            $"{await Cluster.RegisterSchema(subject, schema, type)}",
        ["read" or "connect-and-read", var topic] => Show(await Cluster.Read(topic)),
        ["describe-last", var topic] => Describe((await Cluster.Read(topic))[^1]),
        ["wait-records", var topic, var count, var ms] =>
            Show(await Cluster.WaitForRecords(topic, Number(count), Millis(ms))),
        ["count-requests", var api, var topic] =>
            Add(Cluster.On(Named<ApiKey>(api)).ForTopic(topic).CountOnly()),
        ["fault", var api, var topic, var partition, var error, var times] =>
            Add(Cluster.On(Named<ApiKey>(api)).ForPartition(topic, Number(partition))
                .Answer(Named<ErrorCode>(error)).Times(Number(times))),
        ["count", var index] => $"{_rules[Number(index)].Count}",
        ["report"] => await Cluster.Report(),
        _ => await Done(Act(words)),
    };

    private static async Task<string> Done(Task action)
    {
        await action;
        return "ok";
    }

    private Task Act(string[] words) => words switch
    {
        ["start", .. var options] => Start(options.Aggregate(new TestClusterOptions(), With)),
        ["create-topic", var topic, var count] => Cluster.CreateTopic(topic, Number(count)),
        ["move-leader", var topic, var partition, var broker] =>
            Cluster.MoveLeader(topic, Number(partition), Number(broker)),
        ["produce", var topic, .. var values] => Cluster.Produce(topic, values),
        ["produce-record", var topic, var key, var value, var partition, var name, var header, var ms] =>
            Cluster.Produce(topic, new NewRecord
            {
                Key = key,
                Value = value,
                Partition = Number(partition),
                Headers = new Dictionary<string, string?> { [name] = header },
                Timestamp =
                    DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(ms, CultureInfo.InvariantCulture)),
            }),
        ["produce-bytes", var topic, var partition, var digits] => Cluster.Produce(
            topic,
            new NewRecord { ValueBytes = Convert.FromHexString(digits), Partition = Number(partition) }),
        ["produce-tombstone", var topic, var partition] =>
            Cluster.Produce(topic, new NewRecord { Partition = Number(partition) }),
        ["produce-with-schema", var topic, .. var values] => Cluster.ProduceWithSchema(topic, values),
        ["wait-assignment", var group, var members, var ms] =>
            Cluster.WaitForAssignment(group, Number(members), Millis(ms)),
        ["wait-catch-up", var group, var ms] => Cluster.WaitForCatchUp(group, Millis(ms)),
        ["kill", var broker] => Task.Run(() => Cluster.Kill(Number(broker))),
        ["begin-test"] => Cluster.BeginTest(),
        ["clean"] => Cluster.Clean(),
        ["heal"] => Cluster.Heal(),
        ["reset"] => Cluster.Reset(),
        ["close"] => Cluster.DisposeAsync().AsTask(),
        _ => throw new ArgumentException(string.Join(' ', words), nameof(words)),
    };

    private async Task Start(TestClusterOptions options) => _cluster = await TestCluster.Start(options);

    private string Add(RequestRule rule)
    {
        _rules.Add(rule);
        return $"{_rules.Count - 1}";
    }
}
