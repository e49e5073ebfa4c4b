using System;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>`testbed test` does not pass a mistake that its runs show, and passes the sound twin.</summary>
public sealed class SeenMistakeTests : IDisposable
{
    private static readonly string[] OneHarmlessRun = ["--faults", "refuse", "--runs", "1"];

    private readonly TestedWorker _test = new();

    public void Dispose() => _test.Dispose();

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task A_loss_in_each_run_without_faults_fails_and_so_does_its_replay()
    {
        var failure = (await Search(1, "drops_its_batch", OneHarmlessRun))["failure"]!;

        Assert.Contains("A record is lost", $"{failure["message"]}");
        await Search(1, "drops_its_batch", "--replay", $"{failure["case"]}", "--runs", "1");
    }

    [TheoryWith(Need.Long | Need.ConfluentPython)]
    [InlineData("keeps_the_first_of_each_key")]
    [InlineData("keeps_the_last_of_each_key")]
    public async Task A_service_that_leaves_inputs_out_on_purpose_passes(string way) =>
        Assert.Contains("no result was seen", $"{(await Search(0, way, OneHarmlessRun))["assumed"]}");

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task Last_inputs_that_wait_for_a_full_batch_give_no_verdict() => Assert.Contains(
        "neither finishes nor commits its last 2 inputs",
        $"{(await Search(2, "waits_for_three", OneHarmlessRun))["error"]}");

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task Last_inputs_that_a_filter_does_not_commit_pass() => Assert.Contains(
        "has not committed it",
        $"{(await Search(0, "commits_only_what_it_keeps", OneHarmlessRun))["assumed"]}");

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task An_order_without_keys_cannot_be_checked() => Assert.Contains(
        "--ordered has nothing to check",
        $"{(await Search(2, "drops_the_keys", "--ordered", "--partitions", "3"))["error"]}");

    [TheoryWith(Need.Long | Need.ConfluentPython)]
    [InlineData("spreads_its_keys", "has written one key to invoices-")]
    [InlineData("drops_the_keys", "to invoices without a key")]
    public async Task A_key_in_several_partitions_is_a_risk(string way, string harm)
    {
        var result = await Search(0, way, "--ordered", "--faults", "refuse", "--runs", "4");

        Assert.Contains(harm, $"{result["risks"]!.AsArray().Single()!["message"]}");
    }

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task A_member_that_leaves_its_group_by_itself_is_named()
    {
        var result = await _test.Run(exitCode: null, Words("outlasts_its_poll_interval", OneHarmlessRun));

        Assert.Contains("has left its group in the middle of its work", $"{result["requests"]}");
    }

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task A_commit_for_another_topic_is_named() => Assert.Contains(
        "commits offsets for invoices, which it does not read",
        $"{(await Search(0, "commits_for_its_output", OneHarmlessRun))["requests"]}");

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task Repeats_after_a_graceful_stop_are_harm()
    {
        var result = await Search(1, "commits_late", "--faults", "graceful-stop");

        Assert.Contains("A record is repeated", $"{result["failure"]!["message"]}");
        await Search(0, "commits_at_its_stop", "--faults", "graceful-stop");
    }

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task Overlapping_calls_get_a_hang_at_once()
    {
        var result =
            await Search(1, "commits_from_threads", "--http", "api", "--env", "API={api}", "--runs", "1");

        Assert.Contains(":hang,", $"{result["runs"]![0]!["case"]}");
    }

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task A_new_partition_that_only_a_restart_shows_is_not_survived()
    {
        var result = await Search(0, "assigns_once", "--faults", "new-partition");

        var hazard = result["hazards"]!.AsArray().Single(static it => $"{it!["name"]}" == "new-partition");
        Assert.Equal("unsure", $"{hazard!["result"]}");
        Assert.Contains("assigns its partitions itself", $"{result["notShown"]}");
    }

    /// <summary>The new process has nothing to fetch.</summary>
    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task A_reader_of_end_offsets_survives_a_kill_after_its_last_commit()
    {
        string[] replay = ["--replay", "burst:all:kill,1,after,commit,orders-0,8,0", "--runs", "1"];

        var result = await Search(0, "watches_the_end", replay);

        Assert.Equal(1, (int)result["runs"]![0]!["faults"]!);
    }

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task A_standby_takes_over()
    {
        string[] replay = ["--replay", "burst:all:kill,1,before,produce,invoices,1,0", "--runs", "1"];

        var result = await Search(0, "waits_for_a_lock", [.. replay, "--instances", "2", "--timeout", "10"]);

        Assert.Equal(1, (int)result["runs"]![0]!["faults"]!);
    }

    private static string[] Words(string way, string[] flags) =>
    [
        "--input", $"orders={TestedWorker.SourceOf("orders.txt")}", "--key-separator", ":",
        .. flags, "--", TestedWorker.Python, TestedWorker.SourceOf("mistakes.py"), way,
    ];

    private Task<JsonNode> Search(int exitCode, string way, params string[] flags) =>
        _test.Run(exitCode, Words(way, ["--pause", "1", .. flags]));
}
