using System;
using System.IO;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>The files in runner/Deploy, each with the program that reads it.</summary>
public sealed class DeployFileTests
{
    internal static readonly string Folder = Path.Combine(RepositoryFolder.Root, "runner", "Deploy");

    [FactWith(Need.KafkaJs)]
    public async Task The_manifests_fit_the_schema_of_Kubernetes() => Assert.Equal(
        ["PodDisruptionBudget", "Service", "Service", "StatefulSet"],
        (await ClientProgram.Run(
            Clients.NodeCommand("manifests.mjs", Path.Combine(Folder, "kubernetes.yaml"))))
            .Succeeded().Lines);

    [FactWith(Need.Long | Need.Prometheus)]
    public async Task Prometheus_has_data_for_every_panel_and_computes_the_lag()
    {
        await using var broker = await BrokerProcess.Start();
        using var node = new NodeHttp(broker.HttpUrl);
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder.PathOf("prometheus.yaml"), $$"""
            global: {scrape_interval: 1s, evaluation_interval: 1s}
            rule_files: ["{{Path.Combine(Folder, "alerts.yaml")}}"]
            scrape_configs:
              - job_name: testbed
                static_configs: [{targets: ["{{new Uri(broker.HttpUrl).Authority}}"]}]
            """);
        var address = $"{new LoopbackNetwork().AddressOf(1)}:19390";
        await using var server = ChildProcess.Start(CommandLine.Of(
            "prometheus", $"--config.file={folder.PathOf("prometheus.yaml")}",
            $"--web.listen-address={address}", $"--storage.tsdb.path={folder.PathOf("data")}"));
        await node.Get("/metrics");
        await node.Post("/api/topics?name=t");
        await node.Post("/api/messages?topic=t", "{}\n{}\n{}");
        await node.Post("/api/reset?group=g", """[{"topic":"t","partition":0,"offset":1}]""");
        await node.Post("/api/settings?topic=t&name=max.message.bytes", "1");
        await node.Send("/api/messages?topic=t", "{}", "X-Testbed-Console: 1");
        await Deadline.Until(() => Task.FromResult(server.ErrorText), static it => it.Contains("is ready"));
        using var prometheus = new NodeHttp($"http://{address}");

        await Shows("kafka_consumergroup_lag{consumergroup=\"g\"} == 2");
        var dashboard = JsonElement.Parse(await File.ReadAllTextAsync(Path.Combine(Folder, "grafana.json")));
        foreach (var panel in dashboard.GetProperty("panels").EnumerateArray())
        {
            await Shows($"{panel.GetProperty("targets")[0].GetProperty("expr")}"
                .Replace("$job", "testbed").Replace("$__rate_interval", "1m"));
        }
        Assert.DoesNotContain("\"health\":\"err\"", await prometheus.Get("/api/v1/rules"));
        await broker.Kill();
        await Shows("ALERTS{alertname=\"TestbedNodeDown\"}");

        Task Shows(string query) => Deadline.Until(
            async () => query + await prometheus.Get($"/api/v1/query?query={Uri.EscapeDataString(query)}"),
            static it => it.Contains("\"value\""));
    }

    [FactWith(Need.Prometheus)]
    public async Task Prometheus_accepts_the_rules() => Assert.Contains(
        "SUCCESS",
        (await ClientProgram.Run(
            CommandLine.Of("promtool", "check", "rules", Path.Combine(Folder, "alerts.yaml"))))
            .Succeeded().Text);
}
