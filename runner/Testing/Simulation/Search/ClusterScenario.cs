using System;
using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Threading.Tasks;
using FsCheck;
using Testbed.Sim.Exploring;
using Testbed.Sim.Formats;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;
using Testbed.Testing.Simulation.Programs;
using Testbed.Testing.Simulation.Runs;
using Testbed.Testing.Simulation.Scenarios;
using Testbed.Testing.Simulation.Search;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation;

/// <summary>
/// A test method that takes a <see cref="SimulatedCluster"/> or a <see cref="ProtocolCluster"/>, and any
/// inputs. The ClusterProperty attribute uses this class, and so can other test frameworks. Each run gets a
/// new instance of the test's class.
/// </summary>
public sealed class ClusterScenario
{
    private static readonly Type[] Results =
    [
        typeof(void), typeof(bool), typeof(Property),
        typeof(Task), typeof(Task<bool>), typeof(Task<Property>),
    ];

    private readonly Type _type;
    private readonly MethodInfo _method;
    private readonly bool _isForProtocol;
    private readonly ProgramContext? _context;    // set if the test runs as a rewritten copy

    /// <param name="type">The test's class.</param>
    /// <param name="method">The name of the test method. Its attribute, if any, gives the settings.</param>
    public ClusterScenario(Type type, string method)
    {
        const BindingFlags Any =
            BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;
        _type = type;
        _method = type.GetMethods(Any).FirstOrDefault(one => one.Name == method
            && one.GetParameters().Any(ScenarioInputs.IsCluster))
            ?? throw new PlanException(
                $"{type} has no method {method} with a SimulatedCluster parameter, or a ProtocolCluster.");
        _isForProtocol = _method.GetParameters().Any(one => one.ParameterType == typeof(ProtocolCluster));
        if (!Results.Contains(_method.ReturnType)
            || (_method.ReturnType == typeof(void) && _method.IsDefined(typeof(AsyncStateMachineAttribute))))
        {
            throw new PlanException(
                $"{method} must return void, bool, Property or a Task of them, and must not be async void.");
        }
        Settings = ScenarioSettings.Of(_method);
        Code = TestCode.Of(_method);
        if (_isForProtocol && MistakeOfProtocol() is { } mistake)
        {
            throw new PlanException($"{method} takes a ProtocolCluster, so {mistake}.");
        }
        if (Code.NeedsRewriting)
        {
            var signature = $"{_method}";
            _context = ProgramContext.Of(AssemblyPath);
            _type = _context.Translate(type);
            _method = _type.GetMethods(Any).First(one => $"{one}" == signature);
        }
    }

    public ScenarioSettings Settings { get; set => field = value with { IsForProtocol = _isForProtocol }; }

    /// <summary>The arguments for the constructor of the test's class; null to create stand-ins.</summary>
    public IReadOnlyList<object?>? ConstructorArguments { get; init; }

    internal TestCode Code { get; }

    internal string Name => $"{_type.FullName}.{_method.Name}";

    internal Assembly Assembly => _type.Assembly;

    internal string AssemblyPath => ProgramContext.PathOf(_type.Assembly);

    internal bool UsesXunit => _method.Module.Assembly.GetReferencedAssemblies()
        .Any(static one => one.Name is "Testbed.Testing.Xunit" or "Testbed.Testing.Xunit3");

    /// <summary>
    /// The type of an argument of the constructor that may keep state from one run to the next, or null.
    /// </summary>
    internal string? SharedFixture => _method.IsStatic
        ? null
        : ConstructorArguments?.Zip(_type.GetConstructors()[0].GetParameters())
            .Where(static one => one.First is not (null or ValueType or string or Delegate)
                && one.Second.ParameterType.IsInstanceOfType(one.First))
            .Select(static one => one.Second.ParameterType.Name)
            .FirstOrDefault(static name => name != "ITestOutputHelper");

    internal ScenarioInputs Inputs => new(_method, Generators);

    private List<Type> Generators =>
        [.. Settings.Arbitrary.Select(type => _context?.Translate(type) ?? type)];

    /// <summary>Runs all seeds. Returns a line that says how many runs have passed.</summary>
    /// <exception cref="ClusterPropertyException">
    /// A run has failed. It is shrunk and saved as a plan.
    /// </exception>
    public string Check() => Search(strategy: null, Settings.Jobs);

    /// <summary>
    /// Like <see cref="Check"/>, but a strategy orders the threads of the programs in further runs, some of
    /// which have new faults. Before each shared access, it chooses the next thread or lets time pass.
    /// </summary>
    /// <param name="strategy">
    /// Has one item for each such run, and so replaces RaceRunsMax. Use CoyoteThreads.Of from the package
    /// Testbed.Testing.Coyote.
    /// </param>
    /// <inheritdoc cref="Check" path="/exception"/>
    public string Explore(IEnumerable<IEventChoice> strategy)
    {
        ArgumentNullException.ThrowIfNull(strategy);
        return Search(strategy, Settings.Jobs);
    }

    /// <summary>
    /// Generates the plan of a seed, for `testbed explore`, for Coyote or for <see cref="Prepare"/>.
    /// </summary>
    /// <param name="seed">Any number.</param>
    /// <param name="services">How many services the test starts, so that faults can hit them.</param>
    public Plan PlanOf(ulong seed, int services) =>
        new ScenarioCase(seed, services, $"{Settings.EndSize}").ToPlan(Name, Settings);

    /// <summary>Prepares one run of a plan.</summary>
    /// <param name="plan">A plan of this test.</param>
    /// <param name="choice">Chooses the order of events; null to follow the plan.</param>
    public IPlanRun Prepare(Plan plan, IEventChoice? choice) => NewRun(plan, choice);

    internal ScenarioRun NewRun(Plan plan, IEventChoice? choice, bool checksBrokers = true)
    {
        using var culture = new CultureScope();
        var (inputs, recipe) = (Inputs, plan.Scenario!.Inputs);
        inputs.Generate(plan.Seed, recipe);    // throws now, and not as a failure of the test
        if (plan.Scenario.IsProtocol != _isForProtocol)
        {
            throw new PlanException($"The plan is for another kind of cluster than {Name} takes.");
        }
        if (_isForProtocol)
        {
            return new ScenarioRun(plan, choice, TestProtocol, checksBrokers);
        }
        Action<SimulatedCluster> test =
            _context is not null || _method.ReturnType.IsAssignableTo(typeof(Task)) ? OnFiber : Test;
        return new ScenarioRun(ScenarioDraw.Complete(plan), choice, run => test(new(run)), checksBrokers);

        void Test(SimulatedCluster cluster) =>
            Invoke(cluster.Scenario, inputs.Generate(plan.Seed, recipe, cluster));

        void TestProtocol(ScenarioRun run)
        {
            Invoke(run, inputs.Generate(plan.Seed, recipe, new ProtocolCluster(run)));
            if (!run.Protocol!.Faults.HasOpened && Settings.Faults != ClusterFaults.None)
            {
                throw new InvalidOperationException("No fault could happen. Call cluster.RunWithFaults.");
            }
        }

        void OnFiber(SimulatedCluster cluster)
        {
            ProgramRun.Of(cluster.Scenario.Parts).Tests = _context;
            cluster.Scenario.RunOnFiber(cluster.Machine.Host.Process, () =>
            {
                using var reflection = _context?.EnterContextualReflection();
                TestOverrides.RunAndCheck(cluster.Scenario.Services, () => Test(cluster));
            });
        }
    }

    private string? MistakeOfProtocol() =>
        _method.GetParameters().Count(ScenarioInputs.IsCluster) > 1 ? "it must not take a second cluster"
        : _method.ReturnType.IsAssignableTo(typeof(Task)) ? "it must not be async"
        : Code.NeedsRewriting ? "it cannot use Coyote's monitors. Check with Expect.Always and RunUntil"
        : Code.AwaitsNodeInTask ? "each method that awaits a node must return EngineTask, not Task or void"
        : null;

    private string Search(IEnumerable<IEventChoice>? strategy, int jobs)
    {
        if (_isForProtocol && (strategy is null ? Settings.OnlyForServices : nameof(Explore)) is { } unused)
        {
            throw new PlanException($"{unused} does not apply to a test with a ProtocolCluster; remove it.");
        }
        using (var runs = strategy?.GetEnumerator())
        {
            var search = new ScenarioSearch(this, runs) { Jobs = jobs };
            if (search.Run() is { } summary)
            {
                return summary;
            }
        }
        return Search(strategy, jobs: 1) + "\nWarning: A run failed only beside other runs, so the search "
            + "began again with one job. Runs seem to share a static field, a fixture or a file. Give each "
            + "run its own, or set Jobs = 1.";
    }

    private void Invoke(ScenarioRun run, object?[] arguments)
    {
        using var objects = new TestObjects();
        var instance = _method.IsStatic ? null : objects.Create(_type, ConstructorArguments);
        var result = _method.Invoke(instance, BindingFlags.DoNotWrapExceptions, null, arguments, null);
        (result as Task)?.GetAwaiter().GetResult();
        if (result is false || (_method.ReturnType == typeof(Task<bool>) && !((Task<bool>)result!).Result))
        {
            throw new ClusterPropertyException("The property returned false.", null);
        }
        if ((result as Property ?? (result as Task<Property>)?.Result) is { } property)
        {
            new ReturnedProperty(run).Evaluate(property, Generators, Settings.EndSize);
        }
        if (CoyoteMonitors.Of(run.Parts) is var monitors && monitors.Unfinished() is not null)
        {
            run.LaunchServices();
            run.SleepWhile(monitors.Unfinished, extraMs: 0);
        }
    }
}

/// <summary>Thrown if a run of a test has failed. The message says how to repeat the run.</summary>
public sealed class ClusterPropertyException(string message, Exception? cause) : Exception(message, cause);
