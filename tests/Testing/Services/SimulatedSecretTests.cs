using System;
using System.Diagnostics;
using System.IO;
using System.Threading.Tasks;
using Testbed.Testing.Simulation;
using Testbed.Tests.Shared;
using WebProbe;
using Xunit;

namespace Testbed.Tests.Testing.Services;

/// <summary>Gives a simulated program made-up secrets, which it prints, produces and throws.</summary>
public sealed class SimulatedSecretTests
{
    internal static void Tell(SimulatedCluster cluster)
    {
        var made = new MadeUpSecrets(cluster.Seed);
        cluster.RunProgram<ProbeProgram>("app", OptionsOf(made));
        cluster.Produce("in", [made.Record(1)]);
        cluster.RunUntilQuiet();
    }

    [Theory]
    [InlineData(1)]
    [LongData(2)]
    [LongData(3)]
    public async Task No_output_of_a_failure_has_a_secret(ulong seed)
    {
        var made = new MadeUpSecrets(seed);
        _ = (OptionsOf(made), made.Record(1));
        var scenario = new ClusterScenario(typeof(SimulatedSecretTests), nameof(Tell))
        {
            Settings = new() { Brokers = 1, Replay = $"{seed}:1:t::0:s:d5000" },
        };
        using var folder = new TemporaryFolder();

        var failure = Assert.Throws<ClusterPropertyException>(scenario.Check);

        var plan = failure.Message.Split("sim show \"")[1].Split('"')[0];
        string[] outputs =
        [
            $"{failure}",
            await Testbed("sim", "replay", plan, "--trace"),
            await Testbed("sim", "show", plan, "-o", folder.PathOf("page.html")),
            await File.ReadAllTextAsync(folder.PathOf("page.html")),
            await File.ReadAllTextAsync(plan),
        ];
        Assert.All(outputs[..2], static it => Assert.Contains("cannot use {\"order\":1", it));
        made.AssertNoneIn(outputs);
    }

    private static ProgramOptions OptionsOf(MadeUpSecrets made) => new()
    {
        Arguments = ["gossip", .. made.Arguments()],
        Variables = made.Variables(),
        Input = $"{made.Record(0)}\n",
    };

    private static async Task<string> Testbed(params string[] words)
    {
        var (program, tests) =
            (Path.Join(AppContext.BaseDirectory, "testbed.dll"), typeof(SimulatedSecretTests).Assembly);
        var run = await ProcessRun.Of(
            new ProcessStartInfo("dotnet", [program, .. words, "--assembly", tests.Location]));
        return run.Output + run.Errors;
    }
}
