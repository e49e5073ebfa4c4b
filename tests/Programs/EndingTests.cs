using System;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using Confluent.Kafka;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Programs;
using Testbed.Testing.Simulation.Runs;
using Testbed.Testing.Simulation.Threads;
using Xunit;

namespace Testbed.Tests.Programs;

/// <summary>How programs start, stop and fail.</summary>
public sealed class EndingTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData("Throws", "service-failed: app threw FormatException: bad input")]
    [InlineData("ThrowsOnAThread", "service-failed: app threw FormatException")]
    [InlineData("Exits", "exited with code 3")]
    [InlineData("FailsFast", "no way on")]
    [InlineData("StartsAProcess", "Process.Start from Habits.Endings.StartsAProcess in Habits")]
    [InlineData("HidesASocket", "not-deterministic: app called new System.Net.Sockets.TcpClient")]
    [InlineData("HasItsOwnClock", "called by Habits. Pass TimeProvider.System")]
    public void A_failure_is_named(string habit, string words) =>
        Assert.Contains(words, $"{RunASecond(HabitRun.Of($"Endings.{habit}")).World.Violation?.Promise}");

    [Fact]
    public void A_stack_trace_keeps_its_line() => Assert.Equal(
        Assert.Throws<FormatException>(Habits.Endings.Throws).StackTrace!.Split('\n')[0],
        RunASecond(HabitRun.Of("Endings.Throws")).Error!.StackTrace!.Split('\n')[0]);

    [Theory]
    [InlineData("AwaitsSigterm")]
    [InlineData("AwaitsCtrlC")]
    [InlineData("AwaitsEnter")]
    [InlineData("AwaitsNothing")]
    public void Stop_reaches_the_program(string habit) => Assert.Null(HabitRun.Run(
        HabitRun.Of($"Endings.{habit}") with { Input = "bye" },
        static (cluster, service) =>
        {
            cluster.RunFor(Second);
            Assert.Empty(service.Output);
            service.Stop();
            Assert.Equal(["bye"], service.Output);
        }).World.Violation);

    [Fact]
    public void A_program_that_never_comes_up_fails_with_its_own_exception()
    {
        var run = HabitRun.Run(HabitRun.Of("Endings.Exits"), static (cluster, service) =>
        {
            service.RestartsAfter<ProgramExitException>();
            cluster.RunUntilQuiet();
        });
        Assert.Equal(3, Assert.IsType<ProgramExitException>(run.Error).ExitCode);
        Assert.InRange(run.Services[0].StartCount, 2, 50);
    }

    [Fact]
    public void A_program_may_fail_for_as_long_as_an_aimed_fault_lasts()
    {
        var scenario = new ClusterScenario(typeof(EndingTests), nameof(FailBesideAWriter))
        {
            Settings = new() { Replay = "1:2:t::5:l:d5000:cut-off,101,before,produce,out,1,70000" },
        };

        var message = Assert.Throws<ClusterPropertyException>(scenario.Check).Message;

        Assert.Matches(@"\b1\d\d\.\d+ s  the test failed", message);
        Assert.Matches(@"app has failed \d+ times in a row without any work", message);
    }

    [Fact]
    public void A_worker_that_is_stuck_in_a_record_is_told_so()
    {
        var run = HabitRun.Run(HabitRun.Of("Memories.Field"), static (cluster, _) =>
        {
            cluster.Produce("in", ["tea"]);
            cluster.Run("stuck", static host =>
            {
                var config = new ConsumerConfig { GroupId = "g", AutoOffsetReset = AutoOffsetReset.Earliest };
                var consumer = host.Consumer<Ignore, string>(config);
                consumer.Subscribe("in");
                consumer.Consume();
                host.Sleep(TimeSpan.FromDays(1));
            });
            cluster.RunFor(TimeSpan.FromMinutes(6));
            cluster.RunUntilQuiet();
        });
        Assert.Contains("not called Consume within max.poll.interval.ms", $"{run.World.Violation?.Promise}");
    }

    [Fact]
    public void A_loop_that_spins_ends_the_run()
    {
        var run = HabitRun.Run(HabitRun.Of("Endings.Spins"), static (cluster, _) =>
        {
            cluster.RunFor(Second);
            var scenario = cluster.Scenario;
            scenario.World.At(scenario.World.Now, () => scenario.Scheduler.HangMs = 100);
            cluster.RunFor(Second * 2);
        });
        Assert.Contains($"app {Fiber.Spins}", $"{run.World.Violation?.Promise}");
    }

    [Fact]
    public void A_loop_that_catches_everything_gives_its_thread_back()
    {
        var run = RunASecond(HabitRun.Of("Endings.CatchesEverything"));
        Assert.Null(run.World.Violation);
        Assert.False(Assert.Single(ProgramProcess.Of(run.Services[0].Host!.Process)!.Threads.All).IsAlive);
    }

    [Theory]
    [InlineData("Waits.Timers")]
    [InlineData("Waits.NestedBlocking")]
    [InlineData("Stores.Sqlite")]
    public void Finished_runs_leave_the_memory(string habit)
    {
        var runs = Enumerable.Range(0, 8).Select(_ => WeakRun(habit)).ToList();
        GC.Collect();
        GC.WaitForPendingFinalizers();
        GC.Collect();

        // The threads of the last runs may not have become idle yet.
        Assert.Contains(runs, static run => !run.IsAlive);
    }

    [Fact]
    public void A_program_runs_from_its_own_folder()
    {
        var folder = new BuildFolder(typeof(EndingTests).Assembly.Location).ContentOf("Habits");
        Assert.NotEqual(Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory), folder);
        var options = new ProgramOptions(Path.Combine(folder, "Habits.dll"), "Stores.Sqlite");
        Assert.Equal(["1", "2"], HabitRun.Output(options, starts: 2));
    }

    [Theory]
    [InlineData("Missing.dll", "does not exist. Build the program")]
    [InlineData("shipped.txt", "is no .NET assembly")]
    [InlineData("Microsoft.Data.Sqlite.dll", "has no Main method")]
    [InlineData("Testbed.Tests.Programs.dll", "is a test project")]
    public void A_wrong_path_is_explained(string file, string words) => Assert.Contains(
        words, RunASecond(new ProgramOptions(Path.Combine(AppContext.BaseDirectory, file))).Error?.Message);

    private static void FailBesideAWriter(SimulatedCluster cluster)
    {
        cluster.Run("writer", static host =>
            host.Producer<Null, int>(new ProducerConfig()).ProduceAsync("out", new() { Value = 1 }));
        cluster.RunProgram<Habits.HabitProgram>("app", HabitRun.Of("Endings.Exits"))
            .RestartsAfter<ProgramExitException>();
        cluster.RunFor(TimeSpan.FromMinutes(5));
    }

    private static ScenarioRun RunASecond(ProgramOptions options) =>
        HabitRun.Run(options, static (cluster, _) => cluster.RunFor(Second));

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference WeakRun(string habit) => new(RunASecond(HabitRun.Of(habit)));
}
