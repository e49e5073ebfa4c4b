using System;
using System.Linq;
using System.Text;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Confluent's clients and our commands with the schema registry of real nodes.</summary>
public sealed class SchemaClientTests
{
    private static readonly string[] Topics = ["avro", "json", "protobuf"];

    [FactWith(Need.Long | Need.KafkaJs | Need.Kcat)]
    public async Task All_clients_read_each_others_records_although_the_leader_of_the_schemas_is_killed()
    {
        await using var cluster = await ClusterProcesses.Start(
            new LoopbackNetwork(), "http.listener=http://127.0.0.1:0", "offsets.topic.num.partitions=1");
        var urls = string.Join(',', cluster.Nodes.Select(static it => it.HttpUrl));
        await Deadline.Until(() => Kcat("-L"), static it => it["brokers"]!.AsArray().Count == 3);
        foreach (var topic in Topics)
        {
            await Testbed("", "topics", "--create", "--topic", topic, "--replication-factor=3");
        }
        await Write("before");

        // The clients try the killed node first.
        var leader = cluster.Node(
            (int)(await Kcat("-Lt_schemas"))["topics"]![0]!["partitions"]![0]!["leader"]!);
        urls = string.Join(',', cluster.Nodes.OrderBy(it => it != leader).Select(static it => it.HttpUrl));
        await leader.Kill();
        await Write("after");
        foreach (var topic in Topics)
        {
            await Testbed(
                Order("testbed"), "produce", "--topic", topic, $"--value-subject={topic}-value", Registry());
        }

        var ofNode = await Node("read");
        using var dotnet = new ConfluentSerializers(cluster.Bootstrap, urls);
        foreach (var topic in Topics)
        {
            string[] authors = [".NET before", "node before", ".NET after", "node after", "testbed"];
            var expected = authors.Where(it => topic != "protobuf" || it[0] != '.').Select(Order).ToList();
            var ours = await Testbed(
                "", "consume", "--topic", topic, "--from-beginning", "--exit-at-end", "--decode", Registry());

            // kafkajs may repeat a record while a leader changes.
            Assert.Equal(expected, ours.Lines.Distinct());
            Assert.Equal(
                ours.Lines.Select(it => $"{topic} {it}"), ofNode.Lines.Where(it => it.StartsWith(topic)));
            if (topic != "protobuf")
            {
                Assert.Equal(ours.Lines, await dotnet.Read(topic, ours.Lines.Count));
            }
        }

        async Task Write(string time)
        {
            using var serializers = new ConfluentSerializers(cluster.Bootstrap, urls);
            await serializers.Write($".NET {time}");
            await Node("write", $"node {time}");
        }

        string Registry() => $"--schema-registry={urls}";

        Task<ClientRun> Node(params string[] words) =>
            Run(Clients.NodeCommand("schemas.mjs", cluster.Bootstrap, [urls, .. words]));

        Task<ClientRun> Testbed(string input, params string[] words) =>
            Run(cluster.TestbedCommand(words), input);

        async Task<JsonNode> Kcat(string flags) =>
            JsonNode.Parse((await Run(cluster.KcatCommand("-J", flags))).Text)!;
    }

    [LongFact]
    public async Task Commands_log_in_over_TLS_and_give_the_brokers_password_only_to_the_brokers()
    {
        await using var nodes = await SecureNodes.Start(1, "http.listener=https://0.0.0.0:0");
        var url = new Uri(nodes.Nodes[0].HttpUrl.Replace("0.0.0.0", nodes.Hosts[0]));
        var alice =
            nodes.At("SASL_SSL", "SCRAM-SHA-256") with { Bootstrap = $"{url.Host}:{url.Port - 2_000}" };
        var withToken = nodes.At("SASL_SSL", Login.Bearer) with { Bootstrap = alice.Bootstrap };
        var other = nodes.Write("other.pem", new TestAuthority("Other").Pem);
        const string Truststore = "schema.registry.ssl.truststore";

        await Run(nodes.Testbed(alice, "schemas", "register", "--subject=secure-key", "--file=-"), "\"int\"");

        Assert.Equal("secure-key\n", (await Run(nodes.Testbed(withToken, "schemas", "list"))).Text);
        Assert.Equal("secure-key\n", (await List($"basic.auth.user.info=alice:{alice.Password}")).Text);
        Assert.Contains("needs a valid login", (await List()).Errors);
        Assert.Contains(
            "not in the truststore",
            (await List($"{Truststore}.location={other}", $"{Truststore}.type=PEM")).Errors);

        Task<ClientRun> List(params string[] lines) => ClientProgram.Run(TestbedProgram.Run(
            "schemas", "list", $"--schema-registry={url}", "--command-config", nodes.FileOf(alice, lines)));
    }

    private static string Order(string author) => $$"""{"author":"{{author}}","count":-7}""";

    private static async Task<ClientRun> Run(CommandLine command, string input = "") =>
        (await ClientProgram.Run(command, Encoding.UTF8.GetBytes(input))).Succeeded();
}
