using System;
using System.Collections.Generic;
using System.CommandLine;
using System.IO;
using System.Linq;
using Testbed.Operations;
using Testbed.Sim.Plans;

namespace Testbed.Tests.Planted;

/// <summary>The tools that work on planted bugs. docs/internals/planted-bugs.md describes them.</summary>
internal static class PlantedProgram
{
    public static int Main(string[] args)
    {
        var serializer = PlanText.RetainSerializer();
        var root = new RootCommand("Works on the planted bugs.")
        {
            CoyoteCommands.Find(Console.Out),
            CoyoteCommands.Rates(Console.Out),
            RenewCommand(Console.Out),
            OrderGainCommand(Console.Out),
            FindsCommand(Console.Out),
        };
        var parsed = root.Parse(args);
        var exitCode = parsed.Invoke();
        GC.KeepAlive(serializer);
        return parsed.Errors.Count > 0 ? ExitCode.Usage : exitCode;
    }

    private static Command RenewCommand(TextWriter output)
    {
        var names = Names();
        var seconds = Seconds("Processor time for each step of each spoilt witness; 0 only checks.", 20);
        var from = new Option<ulong>("--from")
        {
            Description = "The first seed to try.",
            DefaultValueFactory = static _ => 1,
        };
        var features = new Option<string[]>("--feature") { Description = "A feature of all searched plans." };
        features.AcceptOnlyFromAmong([.. PlanFeatures.All.Select(static feature => feature.Name)]);
        var shrink = new Option<bool>("--shrink") { Description = "Also shrink all witnesses that work." };
        var command = new Command("renew", "Replaces the witnesses that no longer show their bugs.")
        {
            names, seconds, from, features, shrink,
        };
        command.SetAction(parsed =>
        {
            var bugs = Named(parsed.GetValue(names)!);
            var settings = new RenewalSettings(TimeSpan.FromSeconds(parsed.GetValue(seconds)))
            {
                FirstSeed = parsed.GetValue(from),
                Features = parsed.GetValue(features)!,
                ShrinksAll = parsed.GetValue(shrink),
            };
            var renewal = new Renewal(new PlantedCopy(bugs), settings, output);
            return renewal.RenewAll(bugs) ? ExitCode.Ok : ExitCode.Failed;
        });
        return command;
    }

    private static Command OrderGainCommand(TextWriter output)
    {
        var names = Names();
        var seconds = Seconds("Processor time for each search.", 600);
        var command = new Command("order-gain", "Measures how soon plans with and without orders find bugs.")
        {
            names, seconds,
        };
        command.SetAction(parsed => OrderGain.Measure(
            Named(parsed.GetValue(names)!), TimeSpan.FromSeconds(parsed.GetValue(seconds)), output));
        return command;
    }

    private static Command FindsCommand(TextWriter output)
    {
        var names = Names();
        var seconds = Seconds("Processor time for each bug.", 120);
        var count = new Option<uint>("--count")
        {
            Description = "The finds that end the search for a bug. One says little about the rate.",
            DefaultValueFactory = static _ => 3,
        };
        var seeds = new Option<ulong>("--seeds")
        {
            Description = "The number of seeds that ends the search for a bug.",
            DefaultValueFactory = static _ => ulong.MaxValue,
        };
        var command = new Command("finds", "Prints the first seeds of the default sweep that find each bug.")
        {
            names, seconds, count, seeds,
        };
        command.SetAction(parsed => SweepFinds.Measure(
            Named(parsed.GetValue(names)!), TimeSpan.FromSeconds(parsed.GetValue(seconds)),
            (parsed.GetValue(count), parsed.GetValue(seeds)), output));
        return command;
    }

    private static Argument<string[]> Names()
    {
        var names = new Argument<string[]>("bug") { Description = "Names of bugs; all bugs if omitted." };
        names.Validators.Add(static given =>
        {
            var known = PlantedBugs.All.Select(static bug => bug.Name);
            foreach (var name in given.Tokens.Select(static token => token.Value).Except(known))
            {
                given.AddError($"No planted bug has the name {name}.");
            }
        });
        return names;
    }

    private static Option<uint> Seconds(string description, uint usual) =>
        new("--seconds") { Description = description, DefaultValueFactory = _ => usual };

    private static IReadOnlyList<PlantedBug> Named(string[] names) =>
        names.Length == 0 ? PlantedBugs.All : [.. names.Distinct().Select(PlantedBugs.Find)];
}
