using System;
using System.IO;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Errors of writes and of other servers harm troubled.py only if it has their mistake.</summary>
public sealed class TroubledWorkerTests : IDisposable
{
    private const string Servers = "--http api --env API={api} --env USES_REGISTRY=1";

    private readonly TestedWorker _test = new();

    /// <summary>The hazard, the mistake, further flags, and the harm.</summary>
    public static TheoryData<string, string, string, string> Harms => new()
    {
        { "malformed", "empty-value", "", "exited 5 times" },
        { "malformed", "no-utf8", "", "exited 5 times" },
        { "null-key", "null-key", "", "A record is wrong.*107" },
        { "odd-timestamps", "odd-timestamps", "", "exited 5 times" },
        { "rewound-offsets", "rewound-offsets", "", "exited 5 times" },
        { "missing-topic", "missing-topic", "", "has learned that orders exists" },
        { "fenced-producer", "fenced-producer", "--env TRANSACTS=1", "is stuck" },
        { "fatal-error", "fatal-error", "", "is stuck" },
        { "rejected-write", "rejected-write", "", "A record is lost" },
        { "denied-write", "denied-write", "", "A record is lost" },
        { "silent-server", "silent-server", Servers, "still waits for the answer" },
        { "late-effect", "late-effect", Servers, "A value is overwritten" },
        { "registry-outage", "registry-outage", Servers, "A record is lost" },
    };

    private static string[] Worker => [TestedWorker.Python, TestedWorker.SourceOf("troubled.py")];

    public void Dispose() => _test.Dispose();

    [TheoryWith(Need.Long | Need.ConfluentPython)]
    [MemberData(nameof(Harms))]
    public async Task A_hazard_fails_the_worker_with_its_mistake(
        string hazard, string flaw, string flags, string harm)
    {
        var result = await Search(1, $"--faults {hazard} --timeout 15 --env FLAW={flaw} {flags}");

        Assert.Matches(harm, $"{result["failure"]}");
    }

    /// <summary>The careful worker of <see cref="HazardTests"/> meets the other hazards.</summary>
    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task The_sound_worker_survives_the_errors_of_servers_and_of_its_producer()
    {
        string[] names = ["fatal-error", "silent-server", "late-effect", "registry-outage"];

        var result = await Search(0, $"--faults {string.Join(',', names)} {Servers}");

        Assert.Equal(names, Survived(result));
    }

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task A_default_search_finds_no_risk_in_the_sound_worker()
    {
        var result = await Search(0, Servers);

        Assert.Empty(result["risks"]!.AsArray());
        Assert.Superset(
            new[] { "missing-topic", "rewound-offsets", "rejected-write", "denied-write" }.ToHashSet(),
            Survived(result).ToHashSet());
    }

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task A_timeout_above_that_of_the_test_is_no_hang() => Assert.Equal(
        ["silent-server"], Survived(await Search(0, $"--faults silent-server --env WAIT=45 {Servers}")));

    /// <summary>Its new thread would wait 45 s for the session of the old one.</summary>
    [FactWith(Need.Long | Need.JavaTools)]
    public async Task Kafka_Streams_may_replace_a_thread_after_a_rejected_write()
    {
        var words = await _test.WordsOf("streams", "none");

        var result = await _test.Run(0, ["--faults", "rejected-write", "--pause", "1", .. words]);

        Assert.Equal(["rejected-write"], Survived(result));
    }

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task State_that_enters_the_next_run_is_named()
    {
        var state = Path.Join(_test.Folder, "seen.db");

        Assert.Contains($"has written {state}", $"{await Search(2, $"--env STATE={state}")}");
    }

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task State_that_the_test_deletes_before_each_run_is_allowed()
    {
        var state = Path.Join(_test.Folder, "seen.db");

        await Search(0, $"--faults kill --runs 1 --env STATE={state}", "--before", $"rm -f {state}");
    }

    /// <summary>Like a container of Compose, the worker has neither the session nor the variables.</summary>
    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task A_service_that_no_kill_reaches_gets_no_verdict()
    {
        const string Launcher = "env -i setsid timeout 90 env KAFKA_BOOTSTRAP_SERVERS=$KAFKA_BROKERS "
            + "TESTBED_DIR=$TESTBED_DIR \"$@\" >/dev/null 2>&1 & sleep 600";

        var result = await _test.Run(2, [.. Flags(""), "--", "sh", "-c", Launcher, "sh", .. Worker]);

        Assert.Contains("is still connected after its command was killed", $"{result}");
    }

    private static string[] Flags(string flags) =>
    [
        "--input", $"orders={TestedWorker.SourceOf("orders.txt")}", "--key-separator", ":", "--pause", "1",
        .. flags.Split(' ', StringSplitOptions.RemoveEmptyEntries),
    ];

    private static string[] Survived(JsonNode result) =>
    [
        .. result["hazards"]!.AsArray().Where(static it => $"{it!["result"]}" == "survived")
            .Select(static it => $"{it!["name"]}"),
    ];

    private Task<JsonNode> Search(int exitCode, string flags, params string[] more) =>
        _test.Run(exitCode, [.. Flags(flags), .. more, "--", .. Worker]);
}
