using System;
using System.IO;
using System.Linq;
using Habits;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Programs;

/// <summary>Time, chance, memory and files belong to the program's simulated machine.</summary>
public sealed class HabitTests
{
    public static TheoryData<string> Names(Type type) => [.. HabitProgram.NamesIn(type)];

    [Theory]
    [MemberData(nameof(Names), typeof(Waits))]
    public void A_wait_takes_virtual_time(string habit) =>
        Assert.Equal(["took 2.0 s"], HabitRun.Output(HabitRun.Of(habit)));

    [Theory]
    [MemberData(nameof(Names), typeof(Chances))]
    public void Chance_differs_between_starts_and_repeats_with_the_seed(string habit)
    {
        var first = HabitRun.Output(HabitRun.Of(habit), starts: 2);
        Assert.Equal(2, first.Distinct().Count());
        Assert.Equal(first, HabitRun.Output(HabitRun.Of(habit), starts: 2));
        Assert.NotEqual(first, HabitRun.Output(HabitRun.Of(habit), starts: 2, seed: 2));
    }

    [Theory]
    [MemberData(nameof(Names), typeof(Memories))]
    public void A_new_start_has_new_memory(string habit) =>
        Assert.Equal(["1", "1"], HabitRun.Output(HabitRun.Of(habit), starts: 2));

    [Theory]
    [MemberData(nameof(Names), typeof(Stores))]
    public void Finished_writes_survive_the_process_but_not_the_run(string habit)
    {
        Assert.Equal(["1", "2", "3"], HabitRun.Output(HabitRun.Of(habit), starts: 3));
        Assert.Equal(["1"], HabitRun.Output(HabitRun.Of(habit)));
    }

    [Fact]
    public void The_search_sees_each_commit_of_SQLite_begin_and_end()
    {
        var run = HabitRun.Run(
            HabitRun.Of("Stores.Sqlite"), static (cluster, _) => cluster.RunFor(TimeSpan.FromSeconds(1)));
        var commit = Assert.Single(run.Journal.Entries, static one => one.Text.Contains("committed"));
        Assert.Equal("app committed to its database (insert into calls)", commit.Text);
    }

    [Fact]
    public void Commands_of_SQLite_overlap_as_those_of_a_server() =>
        Assert.Equal(["True"], HabitRun.Output(HabitRun.Of("Races.CheckThenInsert")));

    /// <summary>Wolverine creates its producers in the order of such codes.</summary>
    [Fact]
    public void Hash_codes_are_the_same_in_each_process() =>
        Assert.Equal(
            ["(571617890, 571617890, 1533449913, 7)"], HabitRun.Output(HabitRun.Of("Races.HashCodes")));

    [ClusterProperty(MaxTest = 1)]
    public void Each_instance_has_a_folder_that_the_test_can_fill_and_read(SimulatedCluster cluster)
    {
        var first = cluster.RunProgram<HabitProgram>("first", HabitRun.Of("Stores.RelativePath"));
        var second = cluster.RunProgram<HabitProgram>("second", HabitRun.Of("Stores.RelativePath"));
        File.WriteAllText(Path.Combine(first.Folder, "count.txt"), "given\n");
        cluster.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(["2", "1"], [.. first.Output, .. second.Output]);
        Assert.Equal("line\n", File.ReadAllText(Path.Combine(second.Folder, "count.txt")));
    }
}
