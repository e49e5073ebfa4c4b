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

/// <summary>`testbed scrub`: lets brokers search their replicas for damage and differences now.</summary>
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
        var command = new Command("scrub", "Checks and compares the replicas now, and repairs what it finds.")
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
        var openCount = reports.Count(static it => !it.IsRepaired);
        if (parsed.GetValue(_json))
        {
            var findings = reports.Select(static it => new
            {
                it.Broker, it.Partition?.Topic, it.Partition?.Partition, Finding = it.Words,
                Repaired = it.IsRepaired,
            });
            output.PrintJson(
                new { Replicas = scrub.ReplicaCount, Bytes = scrub.CheckedBytes, Findings = findings });
        }
        else
        {
            reports.ForEach(it => output.WriteLine(
                $"{(it.IsRepaired ? "repaired" : "open")}: "
                    + $"{(it.Partition is { } name ? $"{name}, checked by " : "")}broker {it.Broker}: "
                    + $"{it.Words}"));
            output.WriteLine($"Checked {scrub.CheckedBytes / 1e6:F1} MB in {scrub.ReplicaCount} replicas: "
                + $"{reports.Count - openCount} repaired, {openCount} open."
                + (openCount > 0 ? " `testbed health` says what to do." : ""));
        }
        return openCount == 0 ? ExitCode.Ok : ExitCode.Failed;
    }
}
