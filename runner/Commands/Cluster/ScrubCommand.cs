using System.CommandLine;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Maintenance.Health;
using Testbed.Operations;
using Testbed.Runner.Commands.Clients;
using Testbed.Runner.Commands.Flags;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Runner.Commands.Cluster;

/// <summary>`testbed scrub`: lets the nodes search their data for damage and differences now.</summary>
internal sealed class ScrubCommand
{
    private const long DefaultBytesPerSecond = 100_000_000;

    private readonly ClientFlags _client = new();
    private readonly Option<bool> _json = new("--json") { Description = "Prints JSON." };

    private readonly Option<string?> _topic = new("--topic")
    {
        Description = "Only this topic.",
        HelpName = "name",
    };

    private readonly Option<int?> _broker = new("--broker")
    {
        Description = "Only the replicas of this broker.",
        HelpName = "id",
        CustomParser = NumberFlag.Between(0, int.MaxValue),
    };

    private readonly Option<int?> _throttle = new("--throttle")
    {
        Description =
            $"Bytes per second that each broker checks; 0 for no limit. Default: {DefaultBytesPerSecond}.",
        HelpName = "bytes",
        CustomParser = NumberFlag.Between(0, int.MaxValue),
    };

    public static Command Build(Output output)
    {
        var flags = new ScrubCommand();
        var command = new Command(
            "scrub",
            "Checks the replicas, the metadata log and the object store now, and repairs what it can.")
        {
            flags._topic, flags._broker, flags._throttle, flags._json,
        };
        flags._client.AddTo(command);
        command.SetAction((parsed, cancel) => flags.Run(output, parsed, cancel));
        return command;
    }

    private async Task<int> Run(Output output, ParseResult parsed, CancellationToken cancel)
    {
        var scrub = new ClusterScrub(
            parsed.GetValue(_topic), parsed.GetValue(_broker),
            parsed.GetValue(_throttle) ?? DefaultBytesPerSecond);
        await using var session = await _client.Open(parsed, cancel);
        var running = session.Maintain(scrub.Run, cancel);
        await new ProgressLine(output).ShowDuring(running, () => scrub.AwaitsRepairs
            ? "Waiting for repairs"
            : $"Checked {scrub.CheckedBytes / 1e6:F0} of {scrub.TotalBytes / 1e6:F0} MB");
        var reports = await running;
        var openCount = reports.Count(static it => it.IsOpen);
        if (parsed.GetValue(_json))
        {
            output.PrintJson(new
            {
                Replicas = scrub.ReplicaCount,
                Bytes = scrub.CheckedBytes,
                Findings = reports.Where(static it => !it.IsLeftOut).Select(JsonOf),
                LeftOut = reports.Where(static it => it.IsLeftOut).Select(JsonOf),
            });
        }
        else
        {
            reports.ForEach(it => output.WriteLine(LineOf(it)));
            output.WriteLine($"Checked {scrub.CheckedBytes / 1e6:F1} MB in {scrub.ReplicaCount} replicas: "
                + $"{reports.Count(static it => it.IsRepaired)} repaired, {openCount} open."
                + (openCount > 0 ? " `testbed health` says what to do." : ""));
        }
        return openCount == 0 ? ExitCode.Ok : ExitCode.Failed;
    }

    private static object JsonOf(ScrubReport it) => new
    {
        Broker = it.Broker == ScrubReport.NoNode ? default(int?) : it.Broker,
        it.Partition?.Topic,
        it.Partition?.Partition,
        Finding = it.Words,
        Repaired = it.IsRepaired,
    };

    private static string LineOf(ScrubReport it)
    {
        var subject = it switch
        {
            { Broker: ScrubReport.NoNode } => it.Partition?.ToString() ?? "the cluster",
            { Partition: { } name, IsOfNode: true } => $"{name} on broker {it.Broker}",
            { Partition: { } name } => $"{name}, checked by broker {it.Broker}",
            _ => $"{(it.IsOfNode ? "node" : "broker")} {it.Broker}",
        };
        return $"{(it.IsRepaired ? "repaired" : it.IsLeftOut ? "left out" : "open")}: {subject}: {it.Words}";
    }
}
