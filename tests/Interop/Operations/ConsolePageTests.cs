using System;
using System.Collections.Generic;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Settings;
using Testbed.Tests.Shared;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>The web console in Chromium. The script prints a line for every step that held.</summary>
public sealed class ConsolePageTests
{
    private static readonly string[] Steps =
    [
        "shows an empty cluster", "creates a topic", "produces", "imports", "searches", "follows", "exports",
        "copies", "changes a setting", "says which records a setting deletes", "resets offsets",
        "opens a run", "shows every page", "shows errors",
        "shows a lost broker", "shows a lost node", "runs no text and asks no other host",
    ];

    private static readonly string[] AdminSteps =
    [
        "shows the user", "creates a topic with settings", "registers and compares schemas",
        "produces with a schema, and a tombstone", "decodes, and keeps a search in the URL",
        "sorts by size and lag, and goes to a committed offset", "aborts a transaction",
        "changes users, ACLs and quotas", "deletes only after a confirmation",
        "deletes a subject in two steps", "signs out", "shows denials", "runs no text and asks no other host",
    ];

    [FactWith(Need.Chromium)]
    public async Task Every_page_works_by_keyboard_in_both_widths_and_colours()
    {
        await using var cluster = await ClusterProcesses.Start(
            new LoopbackNetwork(), "offsets.topic.num.partitions=3");
        using var folder = new TemporaryFolder();

        await using var script = ChildProcess.Start(Clients.BrowserCommand(
            "console.mjs", cluster.Node(1).HttpUrl, folder.Path, $"{cluster.Node(3).ProcessId}",
            $"{cluster.Node(1).ProcessId}"));

        Assert.True(await script.Ends(TimeSpan.FromMinutes(10)), script.OutputText);
        Assert.Equal(Steps, script.Result().Succeeded().Lines);
    }

    [FactWith(Need.Long | Need.Chromium)]
    public async Task Share_groups_and_streams_groups_have_their_own_details()
    {
        await using var broker = await BrokerProcess.Start(
            "offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1",
            "group.streams.initial.rebalance.delay.ms=0", "group.streams.session.timeout.ms=600000",
            "group.streams.max.session.timeout.ms=600000");
        await using var shard = new EngineShard();
        Assert.True(await shard.Run(
            it => CreateGroups(
                new ClusterClient(it, new() { Bootstrap = [new(broker.Host, broker.Port)] }))));

        await using var script =
            ChildProcess.Start(Clients.BrowserCommand("console-groups.mjs", broker.HttpUrl));

        Assert.True(await script.Ends(TimeSpan.FromMinutes(10)), script.OutputText);
        Assert.Equal(
            ["lists both kinds", "shows tasks", "resets a share group"],
            script.Result().Succeeded(broker).Lines);
    }

    [FactWith(Need.Long | Need.Chromium)]
    public async Task An_administrator_manages_schemas_access_and_deletions_and_another_user_is_denied()
    {
        await using var broker = await BrokerProcess.Start(
            "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
            "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256", "sasl.mechanism.inter.broker.protocol=PLAIN",
            "listener.name.plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain."
                + "PlainLoginModule required username=\"admin\" password=\"secret\" user_admin=\"secret\";",
            $"authorizer.class.name={SecuritySettings.StandardAuthorizer}",
            "super.users=User:admin;User:ANONYMOUS", "offsets.topic.num.partitions=1",
            "transaction.state.log.num.partitions=1");
        using var folder = new TemporaryFolder();

        await using var script = ChildProcess.Start(
            Clients.BrowserCommand("console-admin.mjs", broker.HttpUrl, folder.Path, broker.Bootstrap));

        Assert.True(await script.Ends(TimeSpan.FromMinutes(10)), script.OutputText);
        Assert.Equal(AdminSteps, script.Result().Succeeded(broker).Lines);
    }

    [FactWith(Need.Long | Need.Chromium)]
    public async Task Over_TLS_each_action_does_what_the_page_has_shown()
    {
        await using var nodes = await SecureNodes.Start(
            1, "http.listener=https://0.0.0.0:0", "transaction.state.log.num.partitions=1");
        using var certificate = X509CertificateLoader.LoadCertificateFromFile(nodes.PathOf("node.pem"));
        var key = SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo());
        var command = Clients.BrowserCommand(
            "console-actions.mjs", nodes.Nodes[0].HttpUrl.Replace("0.0.0.0", nodes.Hosts[0]),
            nodes.PathOf(""),
            nodes.At("SASL_PLAINTEXT").Bootstrap, Login.PasswordOf("admin"));
        await using var script = ChildProcess.Start(command with
        {
            Environment = new Dictionary<string, string>(command.Environment)
            {
                ["SERVER_KEY"] = Convert.ToBase64String(key),
                ["NODE_EXTRA_CA_CERTS"] = nodes.Truststore,
            },
        });

        Assert.True(await script.Ends(TimeSpan.FromMinutes(10)), script.OutputText);

        Assert.Equal(14, script.Result().Succeeded(nodes.Nodes[0]).Lines.Count);
    }

    private static async EngineTask<bool> CreateGroups(ClusterClient cluster)
    {
        const long TimeoutMs = 60_000;
        var producer = new Producer(cluster, new ProducerOptions());
        await producer.Prepare("jobs", cluster.Shard.Now.PlusMs(TimeoutMs));
        for (var i = 0; i < 3; i++)
        {
            await producer.Send(new ProducerRecord("jobs", null, new byte[1]));
        }

        var reset = await new Admin(cluster).ShareGroups
            .AlterOffsets("workers", new() { [new("jobs", 0)] = Offset.Zero }, TimeoutMs);
        var join = new StreamsGroupHeartbeatRequest
        {
            GroupId = "counter", MemberId = "m", ProcessId = "p", RebalanceTimeoutMs = 1_000,
            ActiveTasks = [], StandbyTasks = [], WarmupTasks = [],
            Topology = new() { Subtopologies = [new() { SubtopologyId = "0", SourceTopics = ["jobs"] }] },
        };
        var joined = await new CoordinatorLink(cluster, join.GroupId)
            .Ask<StreamsGroupHeartbeatResponse>(
                join, TimeoutMs, static it => (it.ErrorCode, it.ErrorMessage));
        cluster.Close();
        return reset.IsOk && joined.IsOk;
    }
}
