using System.IO;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Installs the chart on a real API server, also over a cluster from kubernetes.yaml.</summary>
public sealed class ChartInstallTests(ControlPlane plane) : IClassFixture<ControlPlane>
{
    private const Need Tools = Need.Helm | Need.Kubernetes;
    private const string NeededByNodes = "statefulsets,services,pods,pvc";

    private static readonly string[] Takeover = ["--take-ownership", "--server-side=false"];

    [FactWith(Need.Long | Tools)]
    public async Task A_takeover_can_be_upgraded_and_its_uninstall_leaves_the_nodes()
    {
        var shop = await Applied();
        var volumes = await shop.Identities("pvc");

        (await shop.Install([.. Takeover, "--set=image.tag=new"])).Succeeded();
        await shop.TagsBecome("1.0.0 1.0.0 new");
        await shop.ReadyCountBecomes(2);
        (await shop.Upgrade("--set=image.tag=newer")).Succeeded();
        await shop.TagsBecome("1.0.0 1.0.0 newer");
        var objects = await shop.Identities(NeededByNodes);
        (await shop.Helm("uninstall", "testbed")).Succeeded();

        Assert.Equal(objects, await shop.Identities(NeededByNodes));
        Assert.Equal(volumes, await shop.Identities("pvc"));
    }

    [TheoryWith(Need.Long | Tools)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_failed_takeover_costs_no_pod_and_can_be_repeated(bool rollsBack)
    {
        var shop = await Applied();
        var objects = await shop.Identities(NeededByNodes);

        var failed = await shop.Install("--take-ownership", $"--rollback-on-failure={rollsBack}");
        (await shop.Helm("uninstall", "testbed", "--ignore-not-found")).Succeeded();

        Assert.Contains("conflict", failed.Errors);
        Assert.Equal(objects, await shop.Identities(NeededByNodes));
        (await shop.Install(Takeover)).Succeeded();
    }

    [TheoryWith(Need.Long | Tools)]
    [InlineData("scale statefulset/testbed --replicas=5", "", "set broker.replicaCount=5")]
    [InlineData("set image statefulset/testbed testbed=own.test/testbed:1", "", "set image.repository")]
    [InlineData("get pods", "broker.persistence.size=1Ti", "set broker.persistence.size=20Gi")]
    [InlineData("get pods", "global.storageClass=nfs", "the class of the volumes")]
    [InlineData("get pods", "broker.replicaCount=5,controller.replicaCount=5", "controller.replicaCount=3")]
    public async Task A_takeover_with_other_values_is_refused_before_any_change(
        string kubectl, string values, string fix)
    {
        var shop = await Applied();
        await shop.Kubectl(kubectl.Split(' '));

        var run = await shop.Install([.. Takeover, $"--set={values}"]);

        Assert.Contains(fix, run.Errors);
        Assert.Empty(await shop.Identities("secrets"));    // Helm has stored no release
    }

    [FactWith(Need.Long | Tools)]
    public async Task Only_the_nodes_reach_the_port_of_the_controllers()
    {
        var shop = await plane.NewNamespace();
        (await shop.Install(
            "--set=controller.controllerOnly=true,networkPolicy.clients[0].ipBlock.cidr=::/0")).Succeeded();

        var policy = JsonNode.Parse((await shop.Kubectl("get", "networkpolicy/testbed", "-o=json")).Text)!;

        var rules = policy["spec"]!["ingress"]!.AsArray();
        var own = Assert.Single(rules, static rule => rule!["ports"] is null)!;
        var nodes = policy["spec"]!["podSelector"]!;
        Assert.Equal($$"""[{"podSelector":{{nodes.ToJsonString()}}}]""", own["from"]!.ToJsonString());
        Assert.Contains("""["testbed","testbed-controller"]""", nodes.ToJsonString());
        Assert.All(rules, static rule => Assert.NotNull(rule!["from"]));
        var open = Assert.Single(rules, static rule => rule!["ports"] is not null)!["ports"]!.AsArray()
            .Where(static range => $"{range!["protocol"]}" == "TCP")
            .Select(static range => (First: (int)range!["port"]!, Last: (int?)range["endPort"]))
            .SelectMany(static it => Enumerable.Range(it.First, (it.Last ?? it.First) - it.First + 1));
        Assert.Equal([9093], Enumerable.Range(1, ushort.MaxValue).Except(open));
    }

    [TheoryWith(Need.Long | Tools)]
    [InlineData("{}", true)]
    [InlineData("{matchLabels: {app: testbed}}", true)]
    [InlineData("{matchExpressions: [{key: app, operator: NotIn, values: [shop]}]}", true)]
    [InlineData("{matchExpressions: [{key: app, operator: DoesNotExist}]}", false)]
    [InlineData("{matchLabels: {app: shop}}", false)]
    public async Task The_chart_neither_opens_nor_closes_pods_for_clients(string selector, bool isIsolated)
    {
        var shop = await plane.NewNamespace();
        await Deny(shop, "Ingress", selector);

        (await shop.Install()).Succeeded();

        var rules = await shop.Kubectl("get", "networkpolicy", "-o=jsonpath={.items[*].spec.ingress}");
        const string OnlyNodes = """[{"from":[{"podSelector":{"matchExpressions":"""
            + """[{"key":"app","operator":"In","values":["testbed"]}]}}]}]""";
        Assert.Equal(isIsolated ? OnlyNodes : "", rules.Text.Trim());
    }

    [FactWith(Need.Long | Tools)]
    public async Task An_upgrade_keeps_a_policy_that_admits_everyone_until_the_namespace_is_closed()
    {
        const string Rules = "-o=jsonpath={.spec.ingress}";
        var shop = await plane.NewNamespace();
        (await shop.Install("--set=networkPolicy.clients[0].ipBlock.cidr=::/0")).Succeeded();
        await shop.Kubectl(
            "patch", "networkpolicy/testbed", "--type=json",
            """--patch=[{"op":"remove","path":"/spec/ingress/1/from"}]""", "--field-manager=earlier");
        var earlier = await shop.Kubectl("get", "networkpolicy/testbed", Rules);
        string[] flags = ["--reset-values", "--force-conflicts"];

        (await shop.Upgrade(flags)).Succeeded();
        var open = await shop.Kubectl("get", "networkpolicy/testbed", Rules);
        await Deny(shop, "Ingress", "{}");
        (await shop.Upgrade(flags)).Succeeded();

        Assert.Equal(earlier.Text, open.Text);
        Assert.DoesNotContain("ports", (await shop.Kubectl("get", "networkpolicy/testbed", Rules)).Text);
    }

    [FactWith(Need.Long | Tools)]
    public async Task The_nodes_reach_each_other_in_a_namespace_that_denies_egress()
    {
        var shop = await plane.NewNamespace();
        await Deny(shop, "Egress", "{}");

        (await shop.Install()).Succeeded();

        var rules = await shop.Kubectl("get", "networkpolicy", "-o=jsonpath={.items[*].spec.egress}");
        Assert.Contains("""{"to":[{"podSelector":{"matchExpressions":[{"key":"app",""", rules.Text);
        Assert.Contains("""{"port":53,"protocol":"UDP"}""", rules.Text);
    }

    [FactWith(Need.Long | Tools)]
    public async Task A_secret_without_the_authority_is_refused_until_a_value_names_it()
    {
        var shop = await plane.NewNamespace();
        await shop.Kubectl("create", "secret", "generic", "issued", "--from-literal=tls.crt=certificate");

        var refused = await shop.Install("--set=tls.existingSecret=issued");

        Assert.Contains("has no entry ca.crt", refused.Errors);
        (await shop.Install("--set=tls.existingSecret=issued,tls.ca.existingConfigMap=bundle")).Succeeded();
    }

    [TheoryWith(Need.Long | Tools)]
    [InlineData("separate", 6)]
    [InlineData("tiered", 4)]
    public async Task The_restricted_security_level_admits_all_pods_at_once(string values, int podCount)
    {
        var shop = await plane.NewNamespace();
        await shop.Kubectl("label", "namespace", shop.Name, "pod-security.kubernetes.io/enforce=restricted");
        string[] flags =
        [
            $"--values={Path.Combine(Clients.TestFolder, "Operations", "Values", values)}.yaml",
            "--set=metrics.podMonitor=false,metrics.prometheusRule=false,image.tag=20270103",
            values == "separate" ? "--set=rack.names={a,b,c}" : "--set=",
        ];

        (await shop.Install(flags)).Succeeded();
        (await shop.Upgrade("--reuse-values")).Succeeded();

        await shop.TagsBecome(string.Join(' ', Enumerable.Repeat("20270103", podCount)));
    }

    private static async Task Deny(ChartNamespace shop, string type, string selector)
    {
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder.PathOf("deny.yaml"), $$"""
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: deny}
            spec: {policyTypes: [{{type}}], podSelector: {{selector}} }
            """);
        await shop.Kubectl("apply", "-f", folder.PathOf("deny.yaml"));
    }

    /// <summary>A cluster from kubernetes.yaml.</summary>
    private async Task<ChartNamespace> Applied()
    {
        var shop = await plane.NewNamespace();
        await shop.Kubectl("apply", "-f", Path.Combine(DeployFileTests.Folder, "kubernetes.yaml"));
        await shop.StartPods();
        return shop;
    }
}
