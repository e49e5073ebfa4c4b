using System.CommandLine;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Runner.Sim;
using Testbed.Runner.Sim.Exploring;
using Testbed.Sim.Plans;

namespace Testbed.Runner.Commands;

/// <summary>`testbed explore`: runs one simulation plan many times with different event orders.</summary>
internal sealed class ExploreCommand
{
    private const int RunsDefault = 200;
    private const int RunsLimit = 1_000_000_000;
    private const int MinutesMax = 100_000;
    private const int LateMicrosecondsMax = 100_000;
    private const int TicksPerMicrosecond = 10;
    private const long ExhaustiveLateTicksMax = 100 * TicksPerMicrosecond;

    private readonly Argument<string> _path = PlanFile.NewArgument();

    private readonly Option<int?> _runs = new("--runs")
    {
        Description = $"So many orders at most; {RunsDefault} when --minutes is left out, too.",
        HelpName = "n",
        CustomParser = NumberFlag.Between(1, RunsLimit),
    };

    private readonly Option<int?> _minutes = new("--minutes")
    {
        Description = "Ends after so long, with the orders run by then.",
        HelpName = "n",
        CustomParser = NumberFlag.Between(1, MinutesMax),
    };

    private readonly Option<bool> _exhaustive = new("--exhaustive")
    {
        Description = "Runs each order that can make a difference once, and says when all were seen. For "
            + "small plans with a few requests.",
    };

    private readonly Option<int?> _late = new("--late")
    {
        Description = "How late an event may be, in microseconds; as the plan has it, or 3000, or 100 with "
            + "--exhaustive, when left out.",
        HelpName = "us",
        CustomParser = NumberFlag.Between(0, LateMicrosecondsMax),
    };

    private readonly Option<int?> _from = new("--from")
    {
        Description = "Before this virtual time, in milliseconds, events keep their order.",
        HelpName = "ms",
        CustomParser = NumberFlag.Between(0, int.MaxValue),
    };

    private readonly Option<string> _failures = new("--failures")
    {
        Description = "The folder for plans that fail; ./failures when left out.",
        HelpName = "dir",
        DefaultValueFactory = static _ => "failures",
    };

    private readonly Option<bool> _json = new("--json")
    {
        Description = "Prints one JSON object for each broken promise, and the summary as the last one.",
    };

    public static Command Build(Output output)
    {
        var flags = new ExploreCommand();
        var command = new Command(
            "explore",
            "Runs the plan in a file in many orders of its events. The first run that breaks a promise is "
                + "saved as a plan, for each promise: sim replay, sim show and sim shrink take it. Exit code "
                + "1 when a promise broke.")
        {
            flags._path,
            flags._runs,
            flags._minutes,
            flags._exhaustive,
            flags._late,
            flags._from,
            flags._failures,
            flags._json,
        };
        command.SetAction((parsed, stop) => Task.FromResult(flags.Run(output, parsed, stop)));
        return command;
    }

    private int Run(Output output, ParseResult parsed, CancellationToken stop)
    {
        var minutes = parsed.GetValue(_minutes);
        var isExhaustive = parsed.GetValue(_exhaustive);
        var plan = PlanFile.Read(parsed.GetRequiredValue(_path));
        var exploration = new Exploration(output, parsed.GetValue(_json))
        {
            Plan = plan with { Order = Bounds(parsed, plan.Order, isExhaustive), Outcome = null },
            IsExhaustive = isExhaustive,
            Failures = new SavedFailures(parsed.GetRequiredValue(_failures)),
            RunsMax = parsed.GetValue(_runs) ?? (minutes is null && !isExhaustive ? RunsDefault : RunsLimit),
            MinutesMax = minutes,
        };
        return exploration.Run(stop);
    }

    private OrderPlan Bounds(ParseResult parsed, OrderPlan? given, bool isExhaustive)
    {
        var order = given ?? new OrderPlan();
        var late = isExhaustive && given is null ? ExhaustiveLateTicksMax : order.LateTicksMax;
        return order with
        {
            LateTicksMax = parsed.GetValue(_late) * TicksPerMicrosecond ?? late,
            FromMs = parsed.GetValue(_from) ?? order.FromMs,
            HasOwnTimes = isExhaustive || order.HasOwnTimes,
        };
    }
}
