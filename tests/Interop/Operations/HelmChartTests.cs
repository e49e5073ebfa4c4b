using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Renders the Helm chart, and runs its pods as processes, without an API server.</summary>
public sealed class HelmChartTests
{
    private const string Backups = "backup.schedule=@daily,backup.url=s3://a,";
    private const string Controllers = "networkPolicy.controllerClients[0].ipBlock.cidr=::1/128";
    private const string Open = "externalAccess.allowAnonymous=true,externalAccess.type=";

    private static readonly string Manifest = Path.Combine(DeployFileTests.Folder, "kubernetes.yaml");

    /// <summary>Renew the file with `helm template testbed runner/Deploy`.</summary>
    [FactWith(Need.Helm)]
    public async Task The_manifest_is_the_rendered_default() => Assert.Equal(
        (await Render()).Succeeded().Lines,
        (await File.ReadAllLinesAsync(Manifest)).Where(static it => it != ""));

    [Theory]
    [InlineData("kind: StatefulSet\nmetadata:\n  name: testbed\n")]
    [InlineData("spec:\n  serviceName: testbed-nodes\n")]
    [InlineData("  selector:\n    matchLabels: {app: testbed}\n  template:")]
    [InlineData("volumeClaimTemplates:\n    - metadata:\n        name: data\n")]
    [InlineData("\"0@testbed-0.$(DOMAIN):9093,1@testbed-1.$(DOMAIN):9093,2@testbed-2.$(DOMAIN):9093\"")]
    [InlineData("\"testbed-nodes.$(NAMESPACE).svc\"")]
    [InlineData("\"/var/lib/kafka/data/logs\"")]
    public void A_released_cluster_keeps_its_volumes_and_its_id(string text) =>
        Assert.Contains(text, File.ReadAllText(Manifest));

    [TheoryWith(Need.Helm | Need.KafkaJs)]
    [InlineData("separate")]
    [InlineData("tiered")]
    public async Task Helm_and_the_schema_of_Kubernetes_accept_the_objects(string values)
    {
        using var folder = new TemporaryFolder();
        (await Helm("lint", "--strict", DeployFileTests.Folder, Values(values))).Succeeded();
        await File.WriteAllTextAsync(folder.PathOf("all"), (await Render(Values(values))).Succeeded().Text);

        var checking = await ClientProgram.Run(Clients.NodeCommand("manifests.mjs", folder.PathOf("all")));
        Assert.Contains("StatefulSet", checking.Succeeded().Lines);
    }

    [TheoryWith(Need.Helm)]
    [InlineData("zookeeper.enabled=false", "zookeeper")]
    [InlineData("broker.persistence.sise=1Gi", "sise")]
    [InlineData("broker.replicaCount=1", "raise broker.replicaCount")]
    [InlineData("sasl.users={app}", "no effect without sasl.existingSecret")]
    [InlineData("controller.persistence.size=1Gi", "no effect without controller.controllerOnly")]
    [InlineData("config.listeners=A://:1", "remove it from config")]
    [InlineData("extraEnvVars[0].name=KAFKA_MIN_INSYNC_REPLICAS", "use config")]
    [InlineData("externalAccess.type=NodePort", "would admit everyone")]
    [InlineData(Open + "NodePort", "one port for each broker")]
    [InlineData(Open + "LoadBalancer,externalAccess.hosts={a,a,b}", "a different host")]
    [InlineData(Open + "LoadBalancer,externalAccess.hosts={a,b}", "a different host")]
    [InlineData(Open + "LoadBalancer,externalAccess.hosts={a,b,c:443}", "has c:443; give a name")]
    [InlineData(Open + "NodePort,externalAccess.nodePorts={1,2}", "one port for each broker")]
    [InlineData(Open + "NodePort,externalAccess.nodePorts={1,2,3},externalAccess.port=4", "needs the type")]
    [InlineData("rack.enabled=true,rack.names={a,b}", "one name for each broker")]
    [InlineData("sasl.existingSecret=a,metrics.podMonitor=true", "set metrics.user")]
    [InlineData("extraEnvVars[0].name=KAFKA_CFG_LOG_RETENTION_HOURS", "no effect; use config")]
    [InlineData("broker.resources.limits.memory=512Mi", "requests 1Gi of memory, but has the limit 512Mi")]
    [InlineData(@"sasl.existingSecret=a,config.authorizer\.class\.name=A", "sasl.superUsers turns")]
    [InlineData(@"sasl.existingSecret=a,config.sasl\.enabled\.mechanisms=SCRAM-SHA-512", "with PLAIN")]
    [InlineData("tieredStorage.url=file:///store", "needs a shared volume")]
    [InlineData("""config={"metadata.log.dir":"/var/lib/kafka/data2"}""", "would lose", "--set-json")]
    [InlineData("""config={"log.roll.ms":9223372036854775807}""", "in quotes", "--set-json")]
    [InlineData("""image={"tag":1.10}""", "put the tag in quotes", "--set-json")]
    [InlineData("""image={"tag":2.0}""", "put the tag in quotes", "--set-json")]
    [InlineData("tls.ca.entry=root.pem", "no effect without tls.existingSecret")]
    [InlineData("tls.existingSecret=a,tls.ca.existingSecret=b,tls.ca.existingConfigMap=c", "set either")]
    [InlineData("networkPolicy.create=false,networkPolicy.clients[0].ipBlock.cidr=::1/128", "no effect")]
    [InlineData("networkPolicy.clients[0].app=shop", "app")]
    [InlineData(Controllers, "set networkPolicy.clients")]
    [InlineData("backup.url=s3://a", "no effect without backup.schedule")]
    [InlineData("backup.schedule=@daily", "either backup.url or backup.existingClaim")]
    [InlineData("backup.schedule=@daily,backup.existingClaim=a,backup.region=b", "without backup.url")]
    [InlineData("podAntiAffinityPreset=soft,affinity.podAntiAffinity.a=b", "no effect")]
    public async Task A_wrong_value_is_refused(string values, string words, string flag = "--set")
    {
        var run = await Render(flag, values);

        Assert.Equal(1, run.ExitCode);
        Assert.Contains(words, run.Errors);
    }

    [TheoryWith(Need.Helm)]
    [InlineData("global.storageClass=nfs", "storageClassName: \"nfs\"")]
    [InlineData("global.storageClass=nfs,broker.persistence.storageClass=-", "storageClassName: \"\"")]
    [InlineData("global.imageRegistry=mirror.test", "image: mirror.test/testbed:")]
    [InlineData("global.imagePullSecrets[0].name=login", "- name: \"login\"")]
    [InlineData("image.pullPolicy=Never", "imagePullPolicy: Never")]
    [InlineData("broker.resources.limits.cpu=1", "cpu: 1\n")]
    [InlineData("sasl.existingSecret=a,sasl.superUsers={User:b,c}", "\"User:node;User:b;User:c\"")]
    [InlineData("tieredStorage.url=file:///a/b,extraVolumeMounts[0].mountPath=/a/", "file:///a/b")]
    [InlineData("broker.replicaCount=1,controller.replicaCount=1", "_REPLICAS\n              value: \"2\"")]
    [InlineData("image.tag=20270103", "/testbed:20270103\n")]
    [InlineData("image.tag=0", "/testbed:0\n")]
    [InlineData("""image={"tag":20270103}""", "/testbed:20270103\n", "--set-json")]
    [InlineData("rack.enabled=true,rack.names={1,2,3}", "NODE_2_BROKER_RACK\n              value: \"3\"")]
    [InlineData(@"config.cluster\.id=Abc", "KAFKA_CLUSTER_ID\n              value: \"Abc\"")]
    [InlineData("tls.existingSecret=a,tls.ca.entry=tls.crt", "truststore.location=/etc/testbed/tls/tls.crt")]
    [InlineData("tls.existingSecret=a,tls.ca.existingSecret=b", "secret: {secretName: \"b\"}")]
    [InlineData(Controllers + ",networkPolicy.clients[0].ipBlock.cidr=::/0", "port: 9093}]\n      from:\n")]
    [InlineData("affinity.nodeAffinity.a=b", "a: b\n        podAntiAffinity:\n          requiredDuring")]
    [InlineData(Backups + "networkPolicy.clients[0].ipBlock.cidr=::/0", "matchLabels: {app: testbed-backup}")]
    [InlineData(Backups + "backup.keepDays=30", "- --keep-days=30\n")]
    [InlineData("podAntiAffinityPreset=soft", "podAntiAffinity:\n          preferredDuring")]
    [InlineData(Open + "NodePort,externalAccess.nodePorts={1,2,3}", "externalTrafficPolicy: Local")]
    public async Task A_value_reaches_the_objects(string values, string text, string flag = "--set") =>
        Assert.Contains(text, (await Render(flag, values)).Succeeded().Text);

    [FactWith(Need.Long | Need.Helm | Need.KafkaJs)]
    public async Task The_default_survives_a_rolling_restart() =>
        Assert.Equal("racks: none; restarted: 3", await Roll());

    [FactWith(Need.Long | Need.Helm | Need.KafkaJs)]
    public async Task Separate_controllers_with_logins_survive_a_rolling_restart() =>
        Assert.Equal("racks: a,b,c; scraped: 6; backed up; restarted: 6", await Roll(Values("separate")));

    [FactWith(Need.Long | Need.Helm | Need.KafkaJs | Need.S3)]
    public async Task Tiered_brokers_with_certificates_survive_a_rolling_restart()
    {
        var store = new S3Server();
        try
        {
            await store.InitializeAsync();
            Assert.Equal(
                "racks: a,b,c,a; scraped: 4; uploaded; backed up; restarted: 4",
                await Roll(
                    Values("tiered"),
                    $"--set=tieredStorage.endpoint={store.Endpoint},backup.endpoint={store.Endpoint}"));
        }
        finally
        {
            await store.DisposeAsync();
        }
    }

    private static async Task<string> Roll(params string[] flags)
    {
        using var folder = new TemporaryFolder();
        TestbedProgram.WriteLauncher(folder.Path);
        await File.WriteAllTextAsync(folder.PathOf("objects.yaml"), (await Render(flags)).Succeeded().Text);
        var command = Clients.NodeCommand("rollout.mjs", folder.Path, new LoopbackNetwork().AddressOf(1));
        var secret = new Dictionary<string, string>
        {
            ["AWS_ACCESS_KEY_ID"] = S3Server.AccessKeyId,
            ["AWS_SECRET_ACCESS_KEY"] = S3Server.SecretAccessKey,
        };
        await using var script = ChildProcess.Start(command with { Environment = secret });
        Assert.True(await script.Ends(TimeSpan.FromMinutes(30)), script.ErrorText);
        Assert.DoesNotContain("is ignored", script.ErrorText);
        return string.Join("; ", script.Result().Succeeded().Lines);
    }

    private static string Values(string name) =>
        $"--values={Path.Combine(Clients.TestFolder, "Operations", "Values", name)}.yaml";

    [TheoryWith(Need.Helm)]
    [InlineData(@"config.default\.replication\.factor=", 3, "is above broker.replicaCount")]
    [InlineData("pdb.maxUnavailable=", 1, "evict several brokers at once")]
    public async Task An_installation_warns_of_a_number_that_is_too_high(string key, int safe, string warning)
    {
        Assert.DoesNotContain(warning, await PreviewInstallation($"{key}{safe}"));
        Assert.Contains(warning, await PreviewInstallation($"{key}{safe + 1}"));
    }

    private static async Task<string> PreviewInstallation(string value)
    {
        string[] words = ["install", "testbed", DeployFileTests.Folder, "--dry-run=client", $"--set={value}"];
        return (await ClientProgram.Run(CommandLine.Of("helm", words))).Succeeded().Text;
    }

    private static Task<ClientRun> Render(params string[] flags) =>
        Helm(["template", "testbed", DeployFileTests.Folder, .. flags]);

    private static Task<ClientRun> Helm(params string[] words) =>
        ClientProgram.Run(CommandLine.Of("helm", [.. words, "--namespace=shop", "--kube-version=1.35.0"]));
}
