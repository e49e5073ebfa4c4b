using System;
using System.CommandLine;
using System.CommandLine.Parsing;
using System.Linq;
using Testbed.Sim.Plans;

namespace Testbed.Runner.Sim;

/// <summary>The flags that control how a simulation plan is generated from a seed.</summary>
internal sealed class PlanFlags
{
    private const long SecondsMax = 86_400;
    private const int ShardsMax = 4;
    private const int ReplicasMax = 5;    // generated clusters have at most this many brokers

    private readonly Option<SearchMode?> _mode = new("--mode")
    {
        Description = "How faults are chosen. fixed: the same weights in every run. swarm: a random subset "
            + "of fault kinds. edge: favours faults around delayed messages. damage: adds disk corruption. "
            + "Default: fixed, swarm and edge, each for a third of the seeds.",
        HelpName = "fixed|swarm|edge|damage",
        CustomParser = static result => ReadWord<SearchMode>(result, "--mode"),
    };

    private readonly Option<long?> _seconds = new("--seconds")
    {
        Description = $"Virtual seconds in which clients work and faults happen, 1 to {SecondsMax}. Default: "
            + "chosen by the seed.",
        HelpName = "n",
        CustomParser = NumberFlag.Between(1, SecondsMax),
    };

    private readonly Option<int?> _replicas = new("--replicas")
    {
        Description = $"Maximum replication factor, 1 to {ReplicasMax}. Default: chosen by the seed.",
        HelpName = "n",
        CustomParser = NumberFlag.Between(1, ReplicasMax),
    };

    private readonly Option<int?> _shards = new("--shards")
    {
        Description = $"Maximum number of shards in a broker, 1 to {ShardsMax}. Default: 1.",
        HelpName = "n",
        CustomParser = NumberFlag.Between(1, ShardsMax),
    };

    private readonly Option<OrderShare?> _orders = new("--orders")
    {
        Description = "The share of seeds whose events do not run in strict time order. Default: half.",
        HelpName = "none|half|all",
        CustomParser = static result => ReadWord<OrderShare>(result, "--orders"),
    };

    private readonly Option<TransactionShare?> _transactions = new("--transactions")
    {
        Description = "The share of seeds whose clients use transactions. Default: some, which is a third.",
        HelpName = "none|some|all",
        CustomParser = static result => ReadWord<TransactionShare>(result, "--transactions"),
    };

    private readonly Option<SecurityShare?> _security = new("--security")
    {
        Description = "The share of seeds with logins, ACLs and quotas. Default: some, which is a sixth.",
        HelpName = "none|some|all",
        CustomParser = static result => ReadWord<SecurityShare>(result, "--security"),
    };

    public void AddTo(Command command)
    {
        command.Add(_transactions);
        command.Add(_security);
        command.Add(_orders);
        command.Add(_replicas);
        command.Add(_shards);
        command.Add(_mode);
        command.Add(_seconds);
    }

    /// <summary>Rejects these flags without a seed, because they have no effect on a plan file.</summary>
    public void Allow(CommandResult result, Option seed)
    {
        FlagRules.Allow(result, _mode, seed);
        FlagRules.Allow(result, _seconds, seed);
        FlagRules.Allow(result, _replicas, seed);
        FlagRules.Allow(result, _shards, seed);
        FlagRules.Allow(result, _orders, seed);
        FlagRules.Allow(result, _transactions, seed);
        FlagRules.Allow(result, _security, seed);
    }

    public SearchMode? Mode(ParseResult parsed) => parsed.GetValue(_mode);

    public TransactionShare Transactions(ParseResult parsed) =>
        parsed.GetValue(_transactions) ?? TransactionShare.Some;

    public SecurityShare Security(ParseResult parsed) => parsed.GetValue(_security) ?? SecurityShare.Some;

    /// <summary>Returns --seconds; null if the seed determines the duration.</summary>
    public long? Seconds(ParseResult parsed) => parsed.GetValue(_seconds);

    /// <summary>Returns a function that generates the plan for a seed, with these flags applied.</summary>
    public Func<ulong, Plan> Draw(ParseResult parsed)
    {
        var (mode, seconds) = (Mode(parsed), Seconds(parsed));
        var replicasMax = parsed.GetValue(_replicas);
        var orders = parsed.GetValue(_orders) ?? OrderShare.Half;
        var (transactions, security) = (Transactions(parsed), Security(parsed));
        var shardsMax = parsed.GetValue(_shards) ?? 1;
        return seed => PlanDraw.WithShards(
            PlanDraw.Of(seed, mode, seconds * 1_000, replicasMax, orders, transactions, security), shardsMax);
    }

    /// <summary>Formats the given flags, for appending after the seed in a command line.</summary>
    public string Given(ParseResult parsed)
    {
        var mode = Mode(parsed) is { } told ? $" --mode {NameOf(told)}" : "";
        var seconds = Seconds(parsed) is { } count ? $" --seconds {count}" : "";
        var replicas = parsed.GetValue(_replicas) is { } most ? $" --replicas {most}" : "";
        var orders = parsed.GetValue(_orders) is { } share ? $" --orders {NameOf(share)}" : "";
        var transactions =
            parsed.GetValue(_transactions) is { } some ? $" --transactions {NameOf(some)}" : "";
        var security = parsed.GetValue(_security) is { } secure ? $" --security {NameOf(secure)}" : "";
        var shards = parsed.GetValue(_shards) is { } shardsMax ? $" --shards {shardsMax}" : "";
        return mode + seconds + replicas + shards + orders + transactions + security;
    }

    private static T? ReadWord<T>(ArgumentResult result, string flag)
        where T : struct, Enum
    {
        var text = result.Tokens[0].Value;
        var words = Enum.GetValues<T>();
        foreach (var word in words)
        {
            if (NameOf(word).Equals(text, StringComparison.OrdinalIgnoreCase))
            {
                return word;
            }
        }
        result.AddError($"{flag} '{text}' is not one of {string.Join(", ", words.Select(NameOf))}.");
        return null;
    }

    private static string NameOf<T>(T word)
        where T : struct, Enum => word.ToString().ToLowerInvariant();
}
