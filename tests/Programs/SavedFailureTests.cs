using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.Json.Nodes;
using FsCheck;
using FsCheck.Fluent;
using Testbed.Sim.Formats;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Programs;

/// <summary>A failure that was found stays found, in its file and in its replay line.</summary>
public sealed class SavedFailureTests(ITestOutputHelper output) : IDisposable
{
    private const string Again = "happened again";
    private const string Stale = "is stale, because";

    private static readonly string[] HarmlessEdits =
        ["greeting", "renamed", "neighbour", "wider", "audit", "pause", "new-name"];

    private readonly TemporaryFolder _folder = new();

    private ScenarioSettings Searching => new() { SavedFailures = _folder.Path, EndSize = 12 };

    /// <summary>Its only run has no fault and one input, so only a saved failure can fail it.</summary>
    private ScenarioSettings Calm => Searching with { MaxTest = 1, StartSize = 1 };

    private string[] Files => Directory.GetFiles(_folder.Path, "*.json", SearchOption.AllDirectories);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_failure_is_saved_by_value_and_tried_first_until_it_is_cured()
    {
        var found = EditedRun.Search("commits-first", Searching);

        var path = Assert.Single(Files);
        var saved = JsonNode.Parse(File.ReadAllText(path))!;
        output.WriteLine($"{found}\n{saved}");
        Assert.Contains($"Saved as:\n  {path}", found);
        var payment = Assert.Single(saved["inputs"]!["payments"]!.AsArray());
        Assert.Equal("teller Edited.Books", $"{saved["services"]![0]}");
        Assert.Contains($"payments = [{payment}]", found);
        Assert.StartsWith("teller was killed just", $"{Assert.Single(saved["faults"]!.AsArray())}");
        Assert.Contains($"{Path.GetFileName(path)} {Again}.", EditedRun.Search("commits-first", Calm));
        Assert.Contains("It also passed 1 saved failure.", EditedRun.Search("cured", Calm));
    }

    [Theory]
    [InlineData("commits-first")]
    [InlineData("swallows")]
    [InlineData("drops-sevens")]
    public void After_one_harmless_edit_it_fails_again_or_is_stale(string bug) =>
        CheckEdits(bug, HarmlessEdits, staleMax: 1);

    [LongTheory]
    [InlineData("commits-first")]
    [InlineData("swallows")]
    [InlineData("drops-sevens")]
    public void After_any_harmless_edits_it_fails_again_or_is_stale(string bug)
    {
        var all = Enumerable.Range(1, (1 << HarmlessEdits.Length) - 1).Select(
            static bits => string.Join(' ', HarmlessEdits.Where((_, index) => (bits >> index & 1) == 1)));
        CheckEdits(bug, [.. all], staleMax: 1 << (HarmlessEdits.Length - 1));
    }

    [Fact]
    public void A_replay_line_follows_its_record_or_says_that_it_is_stale()
    {
        var line = TellerRun.ReplayLineIn(EditedRun.Search("commits-first", Searching));
        var replay = Searching with { Replay = line };

        Assert.Contains("at a call that has moved", EditedRun.Search("commits-first neighbour", replay));
        Assert.Contains($"{Stale} the test's generators", EditedRun.Search("commits-first wider", replay));
        Assert.Contains($"{Stale} the test has no service teller", EditedRun.Search("new-name", replay));
        Assert.StartsWith("The replayed run passed", EditedRun.Search("greeting renamed", replay));
    }

    [Fact]
    public void A_line_without_marks_is_stale_if_its_fault_does_not_happen() => Assert.Contains(
        $"{Stale} teller no longer makes call 1 of the kind produce gone",
        EditedRun.Search("cured", TellerRun.With("kill,101,before,produce,gone,1,500")));

    [LongFact]
    public void The_search_goes_past_a_known_failure_and_says_when_it_has_gone()
    {
        EditedRun.Search("commits-first", Searching);
        var path = Assert.Single(Files);
        Edit(path, "known", "waits for the new client");
        var kills = Searching with { MaxTest = 6, Faults = ClusterFaults.Services };

        Assert.Matches(
            @"^Ok, passed 6 (.|\n)*Known failure kill-\w+.json ended \d+ runs: waits for the new client",
            EditedRun.Search("commits-first", kills));
        Assert.Contains($"The known failure {path} has gone", EditedRun.Search("cured", Calm));

        // This loss has the same message, but needs no kill.
        Assert.Contains("1 broker, 0 faults.", EditedRun.Search("commits-first drops-sevens", kills));
        Assert.Equal(2, Files.Length);
    }

    [Theory]
    [InlineData("known", " ", "must be null, or the reason")]
    [InlineData("knwon", "a typo", "knwon")]
    public void A_damaged_file_is_named(string member, string value, string words)
    {
        Refuse("a");
        Edit(Files[0], member, value);

        var message = Assert.Throws<PlanException>(RefusingTest("a").Check).Message;

        Assert.Contains(Files[0], message);
        Assert.Contains(words, message);
    }

    [Fact]
    public void A_failure_belongs_to_the_arguments_of_its_test()
    {
        Refuse("a");

        Assert.Contains(Again, Refuse("a"));
        Assert.DoesNotContain(Again, Refuse("b"));
    }

    [Fact]
    public void The_folder_of_a_renamed_test_is_named()
    {
        Directory.CreateDirectory(_folder.PathOf("Billing.OldName"));

        Assert.Contains($"No test has the name of {_folder.PathOf("Billing.OldName")}", Refuse("a"));
    }

    [Fact]
    public void A_folder_that_cannot_be_written_changes_no_verdict()
    {
        File.WriteAllText(_folder.PathOf("taken"), "");

        Assert.Contains("Saved as:\n  nowhere, because", Refuse("a", _folder.PathOf("taken/failures")));
    }

    [Fact]
    public void An_input_with_a_secret_is_not_saved_but_generated_again()
    {
        var scenario = new ClusterScenario(typeof(Logins), nameof(Logins.Fails))
        {
            Settings = Calm with { Arbitrary = [typeof(Logins)] },
        };
        Assert.Throws<ClusterPropertyException>(scenario.Check);

        Assert.DoesNotContain(Logins.Password, File.ReadAllText(Assert.Single(Files)));
        Assert.Contains(Again, Assert.Throws<ClusterPropertyException>(scenario.Check).Message);
    }

    [Theory]
    [InlineData("The input 7 at in-0 offset 6 was lost: 7 occurs. More.", "at # offset # was lost: #")]
    [InlineData("Order { Id = a, Lines = [x, \"}\"] } is wrong\nat 3", "Order # is wrong")]
    public void A_symptom_has_no_values(string message, string symptom) =>
        Assert.Contains(symptom, Symptoms.Of(message));

    private static void Edit(string path, string member, string value)
    {
        var saved = JsonNode.Parse(File.ReadAllText(path))!;
        saved[member] = value;
        File.WriteAllText(path, $"{saved}");
    }

    private void CheckEdits(string bug, IReadOnlyList<string> edits, int staleMax)
    {
        Assert.Contains("was lost", EditedRun.Search(bug, Searching));
        var results = edits.Select(edit => EditedRun.Search($"{bug} {edit}", Calm)).ToList();

        var staleCount = results.Count(static one => !one.Contains(Again));
        output.WriteLine($"{bug}: {results.Count - staleCount} of {results.Count} were found again");
        Assert.All(results, static one => Assert.Matches($"{Again}|{Stale}", one));
        Assert.InRange(staleCount, 0, staleMax);
        Assert.StartsWith("Ok, passed", EditedRun.Search("greeting renamed neighbour wider audit", Calm));
    }

    private string Refuse(string word, string? folder = null) =>
        Assert.Throws<ClusterPropertyException>(RefusingTest(word, folder).Check).Message;

    private ClusterScenario RefusingTest(string word, string? folder = null) =>
        new(typeof(Refusing), nameof(Refusing.Fails))
        {
            ConstructorArguments = [word], Settings = Calm with { SavedFailures = folder ?? _folder.Path },
        };

    private sealed class Refusing(string word)
    {
        public void Fails(SimulatedCluster cluster) => Assert.Fail($"{word} {cluster.BrokerCount}");
    }

    private sealed record Login(string User, string Password);

    private static class Logins
    {
        public const string Password = "made-up-Xq81-for-a-test";

        public static Arbitrary<Login> Any() =>
            Arb.From(Gen.Constant(new Login("ann", Password)));

        public static bool Fails(SimulatedCluster cluster, Login login) =>
            login.User.Length < cluster.BrokerCount;
    }
}
