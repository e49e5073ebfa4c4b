using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;
using Testbed.Foundation;
using Testbed.Testing.Simulation.Hazards;
using Testbed.Testing.Simulation.Http;
using Testbed.Testing.Simulation.Programs;
using Testbed.Testing.Simulation.Runs;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation;

/// <summary>
/// A Kafka cluster and the services around it, in virtual time. The faults of the run happen while the test
/// lets time pass. Use the cluster only from the test's own thread.
/// </summary>
/// <remarks>
/// Keys and values of the types that Confluent.Kafka knows have its formats. All other types are JSON.
/// Records with a schema have the format of Confluent's serializers; see <see cref="RegisterSchema"/>.
/// </remarks>
public sealed class SimulatedCluster
{
    /// <summary>The end of a failure's words if <see cref="RunUntil"/> has waited in vain.</summary>
    internal const string UnmetCondition = "the condition of RunUntil does not hold";

    private static readonly TimeSpan QuietDefault = TimeSpan.FromSeconds(6);

    private readonly ScenarioRun _run;
    private readonly TestMachine _machine;

    internal SimulatedCluster(ScenarioRun run)
    {
        _run = run;
        _machine = new TestMachine(run);
        HazardWriter.AddTo(run, _machine);
    }

    public ulong Seed => _run.World.Seed;

    public int BrokerCount => _run.Cluster.Bootstrap.Count;

    /// <summary>The virtual time since the run began.</summary>
    public TimeSpan Elapsed => TimeSpan.FromTicks(_run.World.Now.Ticks);

    /// <summary>The correct date and time. The clocks of services may differ from it.</summary>
    public DateTimeOffset UtcNow =>
        DateTimeOffset.FromUnixTimeMilliseconds(_run.World.Options.StartWallMs) + Elapsed;

    /// <summary>A folder for files that several programs share. It is new in each run.</summary>
    public string Folder => ProgramRun.Of(_run.Parts).Folder("shared");

    /// <summary>The value for schema.registry.url, in services and in the test.</summary>
    public string SchemaRegistryUrl { get; } = SimulatedRegistry.Url;

    internal ScenarioRun Scenario => _run;

    internal TestMachine Machine => _machine;

    /// <summary>
    /// Adds a service on a new machine. It starts when the test next lets time pass. Call this once for each
    /// instance, and create the service's memory inside <paramref name="main"/>, so that a crash loses it.
    /// </summary>
    public SimulatedService Run(string name, Func<ServiceHost, Task> main) => _run.AddService(name, main);

    /// <inheritdoc cref="Run(string, Func{ServiceHost, Task})"/>
    public SimulatedService Run(string name, Action<ServiceHost> main) => Run(name, host =>
    {
        main(host);
        return Task.CompletedTask;
    });

    /// <summary>
    /// Runs the Main method of a referenced project on a new machine, as it was compiled. Call this once for
    /// each instance. After a crash, the program starts again with new static fields.
    /// </summary>
    /// <typeparam name="TProgram">Any type of the program's assembly.</typeparam>
    public SimulatedService RunProgram<TProgram>(string name, ProgramOptions? options = null) =>
        options?.Path is null
            ? AddProgram(name, options ?? new(), static tests => LoadedProgram.Of(typeof(TProgram), tests))
            : throw new ArgumentException(
                $"The options have the path '{options.Path}'. Give a type or a path, not both.",
                nameof(options));

    /// <summary>
    /// Runs the program at the path of the options. See <see cref="RunProgram{TProgram}"/>.
    /// </summary>
    public SimulatedService RunProgram(string name, ProgramOptions options) => options.Path is [_, ..] path
        ? AddProgram(name, options, tests => LoadedProgram.At(path, tests))
        : throw new ArgumentException("Give the options the path of the program's .dll.", nameof(options));

    /// <summary>
    /// Gives EF Core a SQLite file wherever a program chooses SQL Server, MySQL or Oracle, and also
    /// PostgreSQL unless the test calls UsePostgres. Each database name gets its own file, with the tables of
    /// the model. Call this before time passes.
    /// </summary>
    /// <param name="database">The database that the result reads; null if the programs use only one.</param>
    /// <exception cref="InvalidOperationException">The test project lacks the SQLite provider.</exception>
    public SimulatedSqlite UseSqlite(string? database = null)
    {
        var files = SqliteFiles.Of(_run.Parts);
        files.TurnOn();
        return new SimulatedSqlite(files, database);
    }

    /// <summary>Creates a topic. Without this call, a topic gets one partition on its first use.</summary>
    public void CreateTopic(
        string name, int partitions = 1, IReadOnlyDictionary<string, string>? configs = null)
    {
        if (_run.Cluster.HasTopic(name))
        {
            throw new InvalidOperationException($"The topic {name} exists; create it before its first use.");
        }
        _machine.CreateTopic(name, partitions, configs);
    }

    /// <summary>
    /// Registers a schema, and returns its id. If the subject is "orders-value" or "orders-key", later calls
    /// of Produce encode the values or keys of the topic "orders" with this schema.
    /// </summary>
    /// <param name="subject">The subject.</param>
    /// <param name="schema">The text of an .avsc, .proto or .json file.</param>
    /// <param name="schemaType">AVRO, PROTOBUF or JSON.</param>
    /// <exception cref="InvalidOperationException">The schema is invalid or incompatible.</exception>
    public int RegisterSchema(string subject, string schema, string schemaType = "AVRO") =>
        _machine.Schemas.Register(subject, schema, schemaType);

    /// <summary>Sets a subject's compatibility level, such as FULL. The default is BACKWARD.</summary>
    public void SetCompatibility(string subject, string level) =>
        _machine.Schemas.SetCompatibility(subject, level);

    /// <summary>
    /// Stores values without keys, exactly once and in order. They arrive at random times while the faults
    /// last, as the test lets time pass.
    /// </summary>
    public void Produce<TValue>(string topic, IEnumerable<TValue> values) =>
        Produce(topic, values.Select(static value => new Message<Null, TValue> { Value = value }));

    /// <summary>Stores values with keys. See <see cref="Produce{TValue}"/>.</summary>
    public void Produce<TKey, TValue>(string topic, IEnumerable<TValue> values, Func<TValue, TKey> key) =>
        Produce(topic, values.Select(value => new Message<TKey, TValue> { Key = key(value), Value = value }));

    /// <summary>Stores messages with headers or timestamps. See <see cref="Produce{TValue}"/>.</summary>
    public void Produce<TKey, TValue>(string topic, IEnumerable<Message<TKey, TValue>> messages) =>
        _machine.Feed(topic, [.. messages]);

    /// <summary>Lets virtual time pass.</summary>
    public void RunFor(TimeSpan time)
    {
        _run.LaunchServices();
        var pause = _run.Scheduler.Timers?.Add(process: null, time.Ticks, isTimeout: false);
        _run.Advance(new Instant(_run.World.Now.Ticks + time.Ticks));
        _run.Scheduler.Timers?.Remove(pause, hasExpired: true);
    }

    /// <summary>Lets time pass until the condition holds. Fails ten minutes after the last fault.</summary>
    public void RunUntil(Func<bool> condition)
    {
        _run.LaunchServices();
        _run.RunWhile(() => condition() ? null : UnmetCondition);

        // The test must not see the half-done work of a held thread.
        if (_run.World.Now < _run.Holds.EndsAt)
        {
            RunFor(TimeSpan.FromMilliseconds(PendingTimers.SliceMs));
        }
    }

    /// <summary>
    /// Lets time pass until all faults have ended, all inputs are stored and all consumers have read
    /// everything. Fails the test if that has not happened ten minutes after the last fault.
    /// </summary>
    /// <param name="quietFor">How long no service must have shown a sign of work. Default: 6 s.</param>
    public void RunUntilQuiet(TimeSpan? quietFor = null)
    {
        _run.LaunchServices();
        _run.QuietFor = quietFor ?? QuietDefault;
        var check = new QuietCheck(_run, _run.QuietFor.Value);
        _run.SleepWhile(check.Unfinished, extraMs: (long)(quietFor?.TotalMilliseconds ?? 0));
        UncommittedWork.Of(_run).OnQuiet();
        if (_run.ExtraQuiet > TimeSpan.Zero)
        {
            RunFor(_run.ExtraQuiet);
        }
    }

    /// <summary>Returns the values of all committed records, partition by partition.</summary>
    public IReadOnlyList<TValue> ReadAll<TKey, TValue>(string topic) =>
        [.. ReadRecords<TKey, TValue>(topic).Select(static record => record.Message.Value)];

    /// <summary>Returns all committed records, partition by partition.</summary>
    public IReadOnlyList<ConsumeResult<TKey, TValue>> ReadRecords<TKey, TValue>(string topic) =>
        _machine.Read<TKey, TValue>(topic);

    /// <summary>
    /// Runs code with clients of its own, on a machine that never crashes. Time passes until it returns.
    /// </summary>
    public T Call<T>(Func<ServiceHost, T> code)
    {
        _run.LaunchServices();
        return _machine.Call(host => Task.FromResult(code(host)));
    }

    /// <inheritdoc cref="Call{T}(Func{ServiceHost, T})"/>
    public T Call<T>(Func<ServiceHost, Task<T>> code)
    {
        _run.LaunchServices();
        return _machine.Call(code);
    }

    private SimulatedService AddProgram(
        string name, ProgramOptions options, Func<ProgramContext, LoadedProgram> load)
    {
        if (ProgramRun.Of(_run.Parts).Tests is not { } tests)
        {
            throw new InvalidOperationException("Call RunProgram from the test method or from code that it "
                + "calls, and not through reflection or a delegate that was created before the run.");
        }
        var program = Fiber.Outside(() => load(tests));
        options.AddSecretsTo(_run.Secrets);
        _run.Journal.Tally.Gaps.Programs.Add(program);
        var service = Run(name, static host => ProgramProcess.Of(host.Process)!.Lifetime.Run());
        (service.Program, service.Options, _run.RunsPrograms) = (program, options, true);
        return service;
    }
}
