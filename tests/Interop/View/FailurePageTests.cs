using System;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Pages in a browser. The steps are named here, so that the script cannot do less.</summary>
public sealed class FailurePageTests : IDisposable
{
    private const string PlanWithCrashes = """
        {"version": 1, "seed": 1, "durationMs": 3000,
         "nodes": [{"id": 1}, {"id": 2}, {"id": 3}],
         "topics": [{"name": "orders", "partitions": 1, "replicas": 3}],
         "clients": [{"kind": "producer", "id": 101, "topic": "orders"},
                     {"kind": "consumer", "id": 102, "topic": "orders"}],
         "faults": [{"kind": "process-crash", "id": 1, "atMs": 2000, "node": 1, "downMs": 200},
                    {"kind": "power-cut", "id": 2, "atMs": 2500, "node": 2, "downMs": 200}]}
        """;

    private static readonly string[] CommonSteps =
        ["fits the window", "filters the story", "restores its view from a link"];

    private readonly TestedWorker _test = new();

    public void Dispose() => _test.Dispose();

    [FactWith(Need.Chromium)]
    public async Task A_record_can_be_followed_in_a_run_with_crashes()
    {
        var (plan, page) = (_test.Save("plan.json", PlanWithCrashes), _test.Save("run.html", ""));
        (await ClientProgram.Run(TestbedProgram.Run("sim", "show", plan, "-o", page))).Succeeded();

        await AssertSteps(
            "seed",
            page,
            "names each crash",
            "reaches a crash by keyboard",
            "follows a record from its producer to its reader");
    }

    [FactWith(Need.Long | Need.Chromium | Need.ConfluentPython)]
    public async Task Results_are_linked_to_their_inputs_although_two_instances_read_far_ahead()
    {
        var result = await Kill(1, "burst:all:kill,1,before,produce,invoices,20,0", ["--instances", "2"], []);

        await AssertSteps(
            "crowd",
            $"{result["failure"]!["page"]}",
            "links each result to its own input",
            "lists each missing record",
            "shows the lost input whole",
            "speaks of a test");
    }

    [FactWith(Need.Long | Need.Chromium | Need.ConfluentPython)]
    public async Task A_run_without_a_verdict_is_not_called_a_failure()
    {
        var result = await Kill(2, "burst:1-3:kill,1,before,produce,invoices,1,0", [], ["{dir}"]);

        await AssertSteps("undecided", $"{result["undecided"]!["page"]}", "blames nobody");
    }

    private static async Task AssertSteps(string kind, string page, params string[] own)
    {
        var shown = await ClientProgram.Run(Clients.BrowserCommand("failure-page.mjs", kind, page));

        Assert.Equal([.. own, .. CommonSteps], shown.Succeeded().Lines);
    }

    /// <summary>The number of each order stands behind the part of it that a message shows.</summary>
    private Task<JsonNode> Kill(int exitCode, string run, string[] flags, string[] arguments)
    {
        var orders = Enumerable.Range(1, 200)
            .Select(static order => $$"""{"note":"{{new string('x', 90)}}","order":{{order}}}""");
        return _test.Run(
            exitCode,
            [
                "--input", $"orders={_test.Save("orders.jsonl", string.Join('\n', orders))}",
                "--replay", run, "--runs", "1", "--timeout", "15", .. flags,
                "--", TestedWorker.Python, TestedWorker.SourceOf("reads_ahead.py"), .. arguments,
            ]);
    }
}
