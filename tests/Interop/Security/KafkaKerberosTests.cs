using System.IO;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using Testbed.Net;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Compares Kerberos with Kafka's. kerberos-names.txt has the users of Kafka 4.3.1.</summary>
public sealed class KafkaKerberosTests
{
    private static readonly string Names = Path.Combine(Clients.TestFolder, "Security", "kerberos-names.txt");
    private static readonly string Java = Path.Combine(Clients.TestFolder, "java", "Kerberos.java");
    private static readonly string[] Principals = ["alice", "Bob", "etl/host1", "web/host2"];
    private static readonly string[] Users = ["alice", "bob", "host1-etl", "web"];

    [Fact]
    public void The_rules_give_the_recorded_users() => Assert.All(File.ReadAllLines(Names), static line =>
    {
        var (words, user) = (line.Split(' '), (string?)null);
        var error = Record.Exception(
            () => user = new KerberosRules(words[0].Split(','), PrivateKdc.Realm).Apply(words[1]));
        Assert.True(error is null or SecuritySettingException, $"{error}");
        Assert.Equal(words[2], user is null ? "refused" : $"User:{user}");
    });

    [FactWith(Need.Long | Need.JavaTools)]
    public async Task Kafka_gives_the_recorded_users() => Assert.Equal(
        await File.ReadAllLinesAsync(Names),
        (await ClientProgram.Run(JavaTool.Command("class", Java, "names", Names))).Succeeded().Lines);

    [FactWith(Need.Long | Need.Kdc | Need.Kcat | Need.JavaTools)]
    public async Task Nodes_are_replaced_and_come_back_with_the_same_users_and_records()
    {
        await using var kdc = new PrivateKdc();
        await kdc.Create(Principals);
        string[] files = [await Format(kdc, 0), await Format(kdc, 1)];
        var nodes = files.Select(it => Start(kdc, it, isKafka: true)).ToArray();
        try
        {
            await CreateTopics(kdc);
            await AssertUsers(kdc);
            var records = await Write(kdc, "first");
            foreach (var (id, isKafka) in new[] { (0, false), (1, false), (0, true), (1, true) })
            {
                (await Ask(kdc, $"migrate check --config {files[id]}")).Succeeded();
                nodes[id].Signal(UnixSignal.Terminate);
                Assert.True(await nodes[id].Ends(Deadline.Limit), nodes[id].ErrorText);
                await nodes[id].DisposeAsync();
                nodes[id] = Start(kdc, files[id], isKafka);
                records += await Write(kdc, $"{id}-{isKafka}");
                var read = await Ask(kdc, "consume --topic records --from-beginning --exit-at-end");
                Assert.Equal(records, read.Succeeded().Text);
                await (id == 1 && !isKafka ? AssertUsers(kdc) : Task.CompletedTask);
            }
        }
        finally
        {
            await Task.WhenAll(nodes.Select(static it => it.DisposeAsync().AsTask()));
        }
    }

    private static async Task<string> Format(PrivateKdc kdc, int id)
    {
        var file = kdc.PathOf($"{id}.properties");
        await File.WriteAllTextAsync(file, $"""
            node.id={id}
            process.roles=broker,controller
            log.dirs={kdc.PathOf($"data{id}")}
            http.listener=none
            listeners=B://{kdc.Host}:1909{id},C://{kdc.Host}:1919{id}
            listener.security.protocol.map=B:SASL_PLAINTEXT,C:SASL_PLAINTEXT
            inter.broker.listener.name=B
            controller.listener.names=C
            controller.quorum.voters=0@{kdc.Host}:19190,1@{kdc.Host}:19191
            listener.name.b.gssapi.sasl.jaas.config={kdc.Jaas(kdc.Service)}
            listener.name.c.gssapi.sasl.jaas.config={kdc.Jaas(kdc.Service)}
            sasl.kerberos.service.name=kafka
            listener.name.b.sasl.kerberos.principal.to.local.rules=RULE:[1:$1]/L,RULE:[2:$2-$1](.*etl),DEFAULT
            listener.name.b.gssapi.sasl.kerberos.principal.to.local.rules=RULE:[1:ignored],DEFAULT
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:kafka
            log.cleaner.dedupe.buffer.size=2097152
            """);
        (await kdc.Run(JavaTool.Command(
            "class", "kafka.tools.StorageTool", "format", "-t", "q1Sh-9_ISia_zwGINzRvyQ", "-c", file)))
            .Succeeded();
        return file;
    }

    private static ChildProcess Start(PrivateKdc kdc, string file, bool isKafka) => ChildProcess.Start(
        kdc.Within(isKafka
            ? JavaTool.Command("class", "kafka.Kafka", file)
            : TestbedProgram.Run("start", "--config", file)));

    private static async Task CreateTopics(PrivateKdc kdc)
    {
        await AwaitHealth(kdc);
        (await Ask(kdc, "topics --create --topic records --replication-factor 2")).Succeeded();
        foreach (var user in Users)
        {
            (await Ask(kdc, $"topics --create --topic {user}")).Succeeded();
            (await Ask(kdc, $"acls --add --allow-principal User:{user} --topic {user}")).Succeeded();
        }
    }

    /// <summary>The ACLs show each user only the topic with that user's name.</summary>
    private static async Task AssertUsers(PrivateKdc kdc)
    {
        var java = await kdc.Run(JavaTool.Command(
            "class", [Java, "topics", Bootstrap(kdc), .. Principals.Select(it => kdc.Settings(it))]));
        Assert.Equal(
            Users.Select(static it => $"sees {it}"),
            java.Succeeded().Lines.Where(static it => it.StartsWith("sees ")));
        foreach (var (principal, user) in Principals.Zip(Users))
        {
            var listed = await kdc.Kcat(principal, Bootstrap(kdc), "-L", "-m", "60");
            Assert.Contains($" 1 topics:\n  topic \"{user}\"", listed.Succeeded().Text);
        }
    }

    private static async Task<string> Write(PrivateKdc kdc, string stage)
    {
        await AwaitHealth(kdc);
        var lines = string.Concat(Enumerable.Range(0, 100).Select(it => $"{stage} {it}\n"));
        (await Ask(kdc, "produce --topic records", lines)).Succeeded();
        return lines;
    }

    private static Task<ClientRun> AwaitHealth(PrivateKdc kdc) => Deadline.Until(
        () => Ask(kdc, "health --wait 80"), static it => it.ExitCode == 0 && it.Text.Contains("2 of 2"));

    private static string Bootstrap(PrivateKdc kdc) => $"{kdc.Host}:19090,{kdc.Host}:19091";

    private static Task<ClientRun> Ask(PrivateKdc kdc, string command, string input = "") => kdc.Run(
        TestbedProgram.Run(
        [
            .. command.Split(' '), "--bootstrap-server", Bootstrap(kdc),
            "--command-config", kdc.Settings(kdc.Service),
        ]),
        Encoding.UTF8.GetBytes(input));
}
