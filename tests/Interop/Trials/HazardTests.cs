using System;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using System.Xml.Linq;
using Testbed.Operations.Records;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Runs;
using Testbed.Testing.Processes.Search;
using Testbed.Testing.Processes.Setup;
using Testbed.Testing.Processes.Verdicts;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Each hazard of `testbed test` harms a worker with its mistake, and not the careful one.</summary>
public sealed class HazardTests : IDisposable
{
    private static readonly RunCase Burst = new(IsTrickle: false);

    private static readonly TestOptions Options = new()
    {
        Command = [TestedWorker.Python, TestedWorker.SourceOf("careful.py")],
        Name = "careful",
        Inputs = [InputOf("customers", firstNumber: 1), InputOf("orders", firstNumber: 3)],
        IsOrdered = true,
        PauseMs = 100,
        TimeoutMs = 60_000,
    };

    private static readonly Lazy<Task<ServiceProfile>> Profile = new(Calibrate);

    private readonly TestedWorker _test = new();

    public static TheoryData<string, string> Harms => new()
    {
        { "duplicate", "A record is wrong" },
        { "malformed", "exited 5 times" },
        { "tombstone", "exited 5 times" },
        { "null-key", "exited 5 times" },
        { "odd-headers", "exited 5 times" },
        { "large-record", "exited 5 times" },
        { "unordered-timestamps", "A record is lost" },
        { "offset-gaps", "A record is (lost|wrong)" },
        { "missing-offset", "A record is lost.*never got" },
        { "expired-records", "A record is lost.*never got" },
        { "recreated-topic", "A record is lost" },
        { "new-partition", "A record is lost.*never got" },
        { "idle-partition", "A record is lost" },
        { "topic-order", "A record is lost" },
        { "aborted-input", "A record is wrong.*108" },
        { "expired-producer", "A record is lost" },
        { "leader-loss", "A record is lost.*101" },
        { "refused-in-flight", "out of order" },
        { "kafka-outage", "A record is lost" },
    };

    public void Dispose() => _test.Dispose();

    [Fact]
    public void Each_hazard_has_a_test_of_its_effect() => Assert.Equal(
        HazardChoice.Possible.Select(static kind => CallWords.Name(kind)).Order(),
        Harms.Select(static row => $"{row[0]}")
            .Concat(["compression", "open-transaction", "graceful-stop"])
            .Union(TroubledWorkerTests.Harms.Select(static row => $"{row[0]}"))
            .Order());

    [TheoryWith(Need.ConfluentPython)]
    [MemberData(nameof(Harms))]
    public async Task A_hazard_harms_the_worker_with_its_mistake(string hazard, string harm)
    {
        var run = await Run(hazard, flaw: hazard);

        Assert.Equal(VerdictKind.Failed, run.Verdict.Kind);
        Assert.Matches(harm, run.Finding!.Message);
    }

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task An_outage_also_hits_the_start_of_the_service()
    {
        var run = await Run("kafka-outage", flaw: "outage-at-start");

        Assert.Contains("A record is lost", run.Finding?.Message);
    }

    [FactWith(Need.ConfluentPython)]
    public async Task The_service_gets_each_codec()
    {
        var log = (await Run("compression", flaw: "compression")).Logs[0].Output.Text;

        Assert.All(["zstd", "snappy", "lz4", "gzip"], codec => Assert.Contains(codec, log));
    }

    [FactWith(Need.ConfluentPython)]
    public async Task An_open_transaction_holds_back_the_later_inputs()
    {
        var run = await Run("open-transaction", flaw: "");

        var fed = run.Events.Single(static it => it.Input?.Number == Options.InputCount);
        var place = fed.Input!.Value.Stored.Place;
        var read = run.Events.First(it => it.Call?.Items.Any(item => item.Place == place) == true);
        Assert.True(read.Time.MsSince(fed.Time) >= 1_000);
    }

    /// <summary>Otherwise a job that fetches from its last record again and again would never rest.</summary>
    [FactWith(Need.ConfluentPython)]
    public async Task An_aborted_input_that_the_client_drops_is_no_read()
    {
        var run = await Run("aborted-input", flaw: "");

        var reads = run.Calls.Where(static call => call.Kind == ServiceCallKind.Consume);
        var places = reads.SelectMany(static call => call.Items, static (_, item) => item.Place);
        Assert.Equal(9, places.Distinct().Count());
    }

    /// <summary>The test below has these hazards only for a worker with transactions.</summary>
    [TheoryWith(Need.ConfluentPython)]
    [InlineData("leader-loss")]
    [LongData("refused-in-flight")]
    public async Task An_idempotent_producer_survives(string hazard) =>
        Assert.Null((await Run(hazard, flaw: "")).Finding?.Description);

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task The_careful_worker_survives_all_hazards()
    {
        var result = await Search(0, "--faults", "hazards", "--runs", "1", "--env", "TRANSACTS=1");

        AssertSurvivedAll(result);
        Assert.Empty(result["requests"]!.AsArray());
    }

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task A_default_search_finds_no_risk_in_the_careful_worker()
    {
        var result = await Search(0, "--env", "TRANSACTS=1");

        AssertSurvivedAll(result);
    }

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task A_risk_passes_with_its_record_its_condition_and_its_cure()
    {
        var report = Path.Join(_test.Folder, "report.xml");

        var result = await Search(0, "--runs", "2", "--env", "FLAW=aborted-input", "--junit", report);

        var risk = Assert.Single(result["risks"]!.AsArray())!;
        Assert.Matches("aborted input.*108.*read_uncommitted", $"{risk["message"]}");
        var summary = XDocument.Load(report).Descendants("system-out").First().Value;
        Assert.Matches("But it has 1 risk.*\n(.*\n)*Risk aborted-input: .*\n  When: .*\n  Cure: .*", summary);
        Assert.Matches(@"no run had the hazard duplicate.*Raise --runs", summary);
    }

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task A_loss_at_the_crash_of_a_broker_fails_a_default_search()
    {
        var result = await Search(1, "--runs", "1", "--env", "FLAW=leader-loss");

        Assert.Matches("leader-loss|refused-in-flight", $"{result["failure"]!["case"]}");
    }

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task A_named_hazard_fails_and_its_replay_does_too()
    {
        var result = await Search(1, "--faults", "aborted-input", "--env", "FLAW=aborted-input");

        var failure = result["failure"]!;
        Assert.Equal("burst:1-9:aborted-input,10", $"{failure["case"]}");
        await Search(1, "--replay", $"{failure["case"]}", "--runs", "1", "--env", "FLAW=aborted-input");
    }

    [TheoryWith(Need.Long | Need.ConfluentPython)]
    [InlineData("leader-loss", "tombstone", "careful writes with acks=1.")]
    [LongData("aborted-input", "aborted-input", null)]
    public async Task The_requests_show_a_setting_unless_its_hazard_is_ruled_out(
        string flaw, string ruledOut, string? shown)
    {
        var result = await Search(
            0, "--runs", "1", "--faults", "refuse", "--rule-out", ruledOut, "--env", $"FLAW={flaw}");

        var messages = result["requests"]!.AsArray().Select(static it => $"{it!["message"]}");
        Assert.Equal(shown, messages.FirstOrDefault(static it => !it.Contains("in flight")));
    }

    [TheoryWith(Need.ConfluentPython)]
    [InlineData("-1", "one too low")]
    [LongData("1", "beyond its end")]
    public async Task The_requests_show_a_wrong_commit(string excess, string shown)
    {
        var options = Options with { Variables = [new("COMMIT_EXCESS", excess)] };

        var run = await new SingleRuns(options).RunBaseline(Burst, resultsMin: 8);

        Assert.Contains(shown, Assert.Single(run.Behavior.Habits).Description);
    }

    /// <summary>The worker has transactions, and calls no other server.</summary>
    private static void AssertSurvivedAll(JsonNode result) => Assert.Equal(
        ["fatal-error", "silent-server", "late-effect", "registry-outage"],
        result["hazards"]!.AsArray().Where(static it => $"{it!["result"]}" != "survived")
            .Select(static it => $"{it!["name"]}"));

    private static TestInput InputOf(string topic, int firstNumber) => new(
        topic,
        File: "",
        [
            .. File.ReadLines(TestedWorker.SourceOf($"{topic}.txt")).Select(
                (text, index) => new InputLine(firstNumber + index, index + 1, Encoding.UTF8.GetBytes(text))),
        ],
        (_, _) => Task.FromResult<IRecordFormat>(new PlainRecordFormat(topic, ":")));

    private static async Task<ServiceProfile> Calibrate()
    {
        var starter = new SingleRuns(Options);
        var whole = await starter.RunBaseline(Burst, resultsMin: 8);
        var withoutLast = await starter.RunBaseline(Burst with { Inputs = (1, 9) }, resultsMin: 7);
        Assert.Equal((8, 7), (whole.Output.Results.Count, withoutLast.Output.Results.Count));
        return starter.Profile.WithBehavior(whole.Behavior)
            .WithBaseline(whole.Record)
            .WithBaseline(withoutLast.Record);
    }

    private static async Task<RunResult> Run(string hazard, string flaw)
    {
        var kind = HazardCatalogue.Find(hazard)!.Kind!.Value;
        var transacts = kind == HazardKind.ExpiredProducer;
        var options = Options with
        {
            Variables = [new("FLAW", flaw), new("TRANSACTS", transacts ? "1" : "")],
        };
        var profile = await Profile.Value;
        var starter = new SingleRuns(options);
        starter.Learn(_ => profile.WithBehavior(profile.Behavior with { UsesTransactions = transacts }));

        var one = new HazardPlanner(options, starter.Profile).RunOf(kind)!;
        var run = await starter.Run(one);

        Assert.Equal([hazard], run.FaultNames);
        return run;
    }

    private Task<JsonNode> Search(int exitCode, params string[] flags) => _test.Run(
        exitCode,
        [
            "--input", $"customers={TestedWorker.SourceOf("customers.txt")}",
            "--input", $"orders={TestedWorker.SourceOf("orders.txt")}",
            "--key-separator", ":", "--ordered", "--pause", "1", .. flags, "--", .. Options.Command,
        ]);
}
