using System.Linq;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Which pods the real controller of stateful sets replaces during an upgrade, and when.</summary>
public sealed class ChartRolloutTests(ControlPlane plane) : IClassFixture<ControlPlane>
{
    private const Need Tools = Need.Helm | Need.Kubernetes;
    private const string LastRelease = "9f914810";
    private const string Old = "--set=image.tag=old";
    private const string New = "--set=image.tag=new";

    [FactWith(Need.Long | Tools)]
    public async Task An_upgrade_waits_for_an_unready_pod_and_then_goes_on()
    {
        var shop = await Running();
        await Fail(shop, pod: 0);

        var notes = (await shop.Upgrade(New)).Succeeded().Text;

        await shop.DeletionIsRefused("testbed-2");
        Assert.Equal("old old old", await shop.Tags());
        Assert.Contains($"kubectl delete pod --namespace {shop.Name} testbed-0\n", notes);
        await shop.SetReady(0, true);
        await RollsToTheEnd(shop, "old");
    }

    [FactWith(Need.Long | Tools)]
    public async Task A_pod_that_fails_during_a_rollout_holds_it()
    {
        var shop = await Running();
        (await shop.Upgrade(New)).Succeeded();
        await shop.TagsBecome("old old new");
        await shop.SetReady(0, false);
        await shop.BecomesProtected("testbed-1");

        await shop.SetReady(2, true);

        await shop.DeletionIsRefused("testbed-1");
        Assert.Equal("old old new", await shop.Tags());
        await shop.SetReady(0, true);
        await shop.TagsBecome("old new new");
    }

    [FactWith(Need.Long | Tools)]
    public async Task A_restart_by_kubectl_waits_too_also_after_a_new_installation()
    {
        var shop = await Running();
        (await shop.Helm("uninstall", "testbed")).Succeeded();
        await shop.TagsBecome("");
        (await shop.Install(Old)).Succeeded();
        await shop.StartPods();
        await Fail(shop, pod: 0);
        var pods = await shop.Identities("pods");

        await shop.Kubectl("rollout", "restart", "statefulset/testbed");

        await shop.DeletionIsRefused("testbed-2");
        Assert.Equal(pods, await shop.Identities("pods"));
    }

    [TheoryWith(Need.Long | Tools)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_upgrade_repairs_the_pod_that_the_last_one_broke(bool hasPolicy)
    {
        var policy = $"--set=rollout.admissionPolicy={(hasPolicy ? "true" : "false")}";
        var shop = await Running(policy);
        (await shop.Upgrade(policy, "--set=image.tag=bad")).Succeeded();
        await shop.TagsBecome("old old bad");
        await shop.ReadyCountBecomes(2);

        (await shop.Upgrade(policy, New)).Succeeded();

        await RollsToTheEnd(shop, "old");
    }

    [FactWith(Need.Long | Tools)]
    public async Task An_earlier_pod_is_repaired_first_when_the_user_deletes_it()
    {
        var shop = await Running();
        await Fail(shop, pod: 1);
        (await shop.Upgrade(New)).Succeeded();
        await shop.DeletionIsRefused("testbed-2");

        await shop.Kubectl("delete", "pod", "testbed-1");

        await shop.TagsBecome("old new old");
        await shop.SetReady(1, true);
        await shop.TagsBecome("old new new");
    }

    [FactWith(Need.Long | Tools)]
    public async Task Separate_controllers_wait_for_each_other()
    {
        const string Separate = "--set=controller.controllerOnly=true,broker.replicaCount=1";
        var shop = await plane.NewNamespace();
        (await shop.Install(Separate, Old)).Succeeded();
        await shop.TagsBecome("old old old old");
        await shop.SetReady(1001, true, "testbed-controller");
        await shop.SetReady(1002, true, "testbed-controller");
        await shop.BecomesProtected("testbed-controller-1002");

        (await shop.Upgrade(Separate, New)).Succeeded();

        await shop.DeletionIsRefused("testbed-controller-1002");
        await shop.TagsBecome("new old old old");
    }

    /// <summary>Without the policy, the chart itself refuses the upgrade.</summary>
    [TheoryWith(Need.Long | Tools)]
    [InlineData("--reuse-values")]
    [InlineData("--server-side=false")]
    public async Task An_unguarded_cluster_with_an_unready_pod_is_refused_and_can_be_repaired(string flag)
    {
        var shop = await plane.NewNamespace();
        (await shop.Install("--set=rollout.admissionPolicy=false")).Succeeded();
        await shop.StartPods();
        await shop.SetReady(0, false);
        await shop.ReadyCountBecomes(2);

        var refusal = (await shop.Upgrade(flag, New)).Errors;
        await RunPrinted(shop, refusal, "patch");
        var notes = (await shop.Upgrade(flag, New)).Succeeded().Text;
        await RunPrinted(shop, notes, "delete");

        Assert.Contains("testbed-0 is not ready, and this change would also stop testbed-1", refusal);
        await shop.TagsBecome("new 1.0.0 1.0.0");
        await shop.SetReady(0, true);
        await RunPrinted(shop, notes, "patch");
        await shop.TagsBecome("new 1.0.0 new");
    }

    [FactWith(Need.Long | Tools)]
    public async Task A_cluster_of_the_last_release_upgrades_with_its_values()
    {
        using var folder = new TemporaryFolder();
        var chart = folder.PathOf("chart.tgz");
        string[] archive = ["archive", "--prefix=testbed/", "-o", chart, $"{LastRelease}:runner/Deploy"];
        (await ClientProgram.Run(CommandLine.Of("git", ["-C", RepositoryFolder.Root, .. archive])))
            .Succeeded();
        var shop = await plane.NewNamespace();
        (await shop.Helm("install", "testbed", chart)).Succeeded();
        await shop.StartPods();
        var volumes = await shop.Identities("pvc");

        (await shop.Upgrade("--reuse-values", New)).Succeeded();

        await RollsToTheEnd(shop, "1.0.0");
        await shop.BecomesProtected("testbed-2");
        Assert.Empty(await shop.Identities("networkpolicy"));    // it had admitted everyone
        Assert.Equal(volumes, await shop.Identities("pvc"));
    }

    [FactWith(Need.Long | Tools)]
    public async Task A_user_of_one_namespace_is_told_the_value_and_is_guarded_at_the_start()
    {
        string[] tenant = ["--kube-as-user=tenant", "--set=rollout.admissionPolicy=false"];
        var shop = await plane.NewNamespace();
        await shop.Kubectl("create", "rolebinding", "own", "--clusterrole=cluster-admin", "--user=tenant");
        Assert.Contains("set rollout.admissionPolicy=false", (await shop.Install(tenant[0])).Errors);
        (await shop.Install([.. tenant, Old])).Succeeded();
        await shop.StartPods();
        await shop.SetReady(1, false);
        await shop.ReadyCountBecomes(2);

        var ofPods = await shop.Upgrade([.. tenant, New]);
        var ofOtherObjects = await shop.Upgrade([.. tenant, Old, "--set=pdb.create=false"]);

        Assert.Contains("testbed-1 is not ready", ofPods.Errors);
        ofOtherObjects.Succeeded();
        Assert.Equal("old old old", await shop.Tags());
    }

    [FactWith(Need.Long | Tools)]
    public async Task A_policy_that_is_turned_off_holds_no_rollout()
    {
        var shop = await Running();
        await Fail(shop, pod: 0);
        (await shop.Upgrade(Old, "--set=rollout.admissionPolicy=false")).Succeeded();

        await shop.Kubectl("set", "image", "statefulset/testbed", "testbed=testbed:new");

        await shop.TagsBecome("old old new");
    }

    [FactWith(Need.Long | Tools)]
    public async Task Fewer_brokers_need_no_ready_pods_and_come_with_the_commands_that_unregister_them()
    {
        var shop = await plane.NewNamespace();
        (await shop.Install(Old, "--set=broker.replicaCount=5")).Succeeded();
        await shop.StartPods(5);
        await Fail(shop, pod: 0);

        var notes = (await shop.Upgrade(Old)).Succeeded().Lines;

        await shop.TagsBecome("old old old");
        await shop.DeletionIsRefused("testbed-2");
        Assert.Equal(
            ["3", "4"],
            notes.Where(static line => line.Contains("unregister --id")).Select(static line => line[^1..]));
        Assert.Equal(5, (await shop.Identities("pvc")).Count);
    }

    private static async Task Fail(ChartNamespace shop, int pod)
    {
        await shop.SetReady(pod, false);
        await shop.BecomesProtected("testbed-2");
    }

    private static Task<ClientRun> RunPrinted(ChartNamespace shop, string text, string verb)
    {
        var command = Assert.Single(text.Split('\n'), line => line.StartsWith($"  kubectl {verb} "));
        return shop.Kubectl(command.Replace("'", "").Trim().Split(' ')[1..]);
    }

    /// <summary>Leaves the first pod new and not yet ready.</summary>
    private static async Task RollsToTheEnd(ChartNamespace shop, string old)
    {
        await shop.TagsBecome($"{old} {old} new");
        await shop.SetReady(2, true);
        await shop.TagsBecome($"{old} new new");
        await shop.SetReady(1, true);
        await shop.TagsBecome("new new new");
    }

    private async Task<ChartNamespace> Running(params string[] flags)
    {
        var shop = await plane.NewNamespace();
        (await shop.Install([Old, .. flags])).Succeeded();
        await shop.StartPods();
        return shop;
    }
}
