using System;
using System.CommandLine;
using System.IO;
using System.Reflection;
using Testbed.Operations;
using Testbed.Operations.Text;
using Testbed.Runner.Commands.Executable;
using Testbed.Runner.Commands.Flags;
using Testbed.Sim.Formats;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;

namespace Testbed.Runner.Commands.Sim;

/// <summary>The flag --assembly, which loads the test that a plan with a scenario names.</summary>
internal sealed class AssemblyFlag
{
    private const string Package = "Testbed.Testing.Simulation";

    public Option<string?> Option { get; } = new PathOption<string?>("--assembly")
    {
        Description = "The built test project (.dll), for a plan that a ClusterProperty test has saved.",
        HelpName = "file",
    };

    /// <summary>Returns the flag as given, with a leading space, for a printed command; or "".</summary>
    public string Given(ParseResult parsed) =>
        parsed.GetValue(Option) is { } path ? $" --assembly {ShellWord.Of(path)}" : "";

    /// <summary>Returns null for a plan without a scenario.</summary>
    /// <exception cref="CommandException">The assembly is missing or does not fit the plan.</exception>
    public IScenarioSource? Load(ParseResult parsed, Plan plan) =>
        (plan.Scenario, parsed.GetValue(Option)) switch
    {
        (null, null) => null,
        (null, _) => throw CommandException.NothingRun("the plan names no test; leave out --assembly."),
        ({ } scenario, null) => throw CommandException.NothingRun(
            $"the plan runs the test {scenario.Test}; give its built project with --assembly FILE.dll."),
        (_, { } path) => Load(Path.GetFullPath(path), plan),
    };

    private static IScenarioSource Load(string path, Plan plan)
    {
        if (ProgramVersion.IsSimulatorOnly)
        {
            throw CommandException.NothingRun(
                "native code cannot load a test project; use a build without -p:SimulatorOnly=true.");
        }
        var folder = Path.GetDirectoryName(path) ?? path;
        if (!File.Exists(path) || !File.Exists(Path.Combine(folder, $"{Package}.dll")))
        {
            throw CommandException.NothingRun(
                $"'{path}' is not a built test project: give the .dll in the folder that has {Package}.dll.");
        }
        try
        {
            var context = new TestLoadContext(path);
            var type = context.LoadFromAssemblyName(new AssemblyName(Package)).GetType(
                $"{Package}.Search.AssemblyScenarios", throwOnError: true);
            var source =
                (IScenarioSource)Activator.CreateInstance(type!, context.LoadFromAssemblyPath(path))!;
            source.Prepare(plan, null);    // finds a missing test before any run
            return source;
        }
        catch (Exception error) when (error is PlanException or BadImageFormatException or IOException)
        {
            throw CommandException.NothingRun($"{path}: {error.Message}");
        }
        catch (Exception error) when (error is TypeLoadException or MissingMemberException)
        {
            throw CommandException.NothingRun(
                $"{path}: {error.Message} Use the same version of this program and of {Package}.");
        }
    }
}
