using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Runs the recipes of the guides in docs/testing as they stand there.</summary>
public sealed class RecipeTests(SqlServers servers) : IClassFixture<SqlServers>, IDisposable
{
    private const string Java = "A Java worker";
    private const string Database = "Kafka to a database";

    private static readonly string[] Pages = ["processes.md", "http.md", "database.md"];

    private readonly TemporaryFolder _folder = new();

    public static TheoryData<string> Headings => [.. Recipes().Keys];

    public void Dispose() => _folder.Dispose();

    [TheoryWith(Need.ConfluentPython | Need.Sql)]
    [InlineData(Database, "--runs 2 --faults fail", "passed 2 runs with 2 faults: fail 2")]
    [LongData("A Python worker", "--runs 1", "Ok, billing passed")]
    [LongData("HTTP to Kafka", "--runs 2 --jobs 2 --instances 2", "passed 2 runs with 2 faults")]
    [LongData("An outbox", "--runs 1", "writes 8 records to orders")]
    [LongData(
        "Kafka to HTTP",
        "--runs 1 --replay burst:1-2:fail,1,before,http,payments,2,60000,1,unavailable",
        "it dead-lettered 1 input in orders-dlq")]
    [LongData(
        "Several programs",
        "--runs 1 --replay burst:1-2:kill,2,after,http,payments,1,0",
        "It repeated records in payments after kill (1 run)")]
    public async Task The_correct_service_passes(string heading, string flags, string words) =>
        Assert.Contains(words, await Run(heading, $"--pause 1 {flags}", hasBug: false));

    [FactWith(Need.Long | Need.JavaTools)]
    public async Task The_Java_service_passes() =>
        Assert.Contains("Ok, Billing passed", await Run(Java, "--pause 1 --runs 1", hasBug: false));

    /// <summary>The transcript batches-after-a-kill has the verdict of such a run.</summary>
    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task Each_item_of_a_batch_counts() => Assert.Contains(
        "each item counts: value.orders[] of archive",
        await Run("Batches", "--pause 1 --runs 1", hasBug: false));

    /// <summary>The transcripts retry-is-dropped and accepted-before-write have these verdicts.</summary>
    [TheoryWith(Need.Long | Need.ConfluentPython)]
    [InlineData("Kafka to HTTP", "1:fail,1,before,http,payments,1,60000,1,error", "payments lacks POST "
        + "/charges")]
    [InlineData("HTTP to Kafka", "1:hang,1,before,produce,orders,1,1000", "with HTTP 202")]
    public async Task The_replay_of_a_bug_names_its_loss(string heading, string replay, string words) =>
        Assert.Contains(
            words, await Run(heading, $"--pause 1 --runs 1 --replay burst:{replay}", hasBug: true));

    [TheoryWith(Need.Long | Need.ConfluentPython)]
    [InlineData("time.sleep(999)", "is stuck: it keeps a record in its store until it is restarted")]
    [InlineData("pass", "It does not wait in a store. Its files end exactly as")]
    public async Task A_restart_tells_a_stalled_outbox_from_a_loss(string onError, string words)
    {
        const string Flags = "--pause 1 --runs 1 --replay burst:all:fail,1,before,produce,orders,1,0";
        var edit = $"sed -i 's/sys.exit(.*/import time; {onError}/' shop.py; unset BUG";

        Assert.Contains(words, await Run("An outbox", Flags, hasBug: true, edit));
    }

    [TheoryWith(Need.Long | Need.ConfluentPython | Need.JavaTools | Need.Sql)]
    [MemberData(nameof(Headings))]
    public async Task The_search_finds_the_bug_and_passes_its_correction(string heading)
    {
        Assert.Contains("A record is lost", await Run(heading, "", hasBug: true));
        Assert.Contains("passed 30 runs", await Run(heading, "", hasBug: false));
    }

    /// <summary>Returns the first shell block below each heading.</summary>
    private static Dictionary<string, string> Recipes()
    {
        var sections = Pages
            .Select(static page => File.ReadAllText(Path.Join(RepositoryFolder.Root, "docs/testing", page)))
            .SelectMany(static text => text.Split("\n#"));
        return sections.Where(static it => it.Contains("```sh")).ToDictionary(
            static it => it.Split('\n')[0].Trim('#', ' '), static it => it.Split("```sh")[1].Split("```")[0]);
    }

    private async Task<string> Run(string heading, string flags, bool hasBug, string edit = "")
    {
        TestbedProgram.WriteLauncher(_folder.Path);
        var port = heading == Database ? (await servers.Postgres).Port : 0;
        var recipe = Recipes()[heading].Replace("testbed test", $"./testbed test {flags}")
            .Replace("python3", TestedWorker.Python)
            .Replace("localhost:5432", $"127.0.0.1:{port}");
        var script = $"""
            cd "$0" && cp -r "$1"/. . || exit 3
            export PGHOST=127.0.0.1 PGPORT={port} PGUSER=app PGPASSWORD=hidden PGDATABASE=postgres
            {(hasBug ? "export BUG=1" : "unset BUG")}
            {edit}
            {recipe}
            """;
        var sources = Path.Join(RepositoryFolder.Root, "tests", "Examples", "Recipes");
        await using var test = ChildProcess.Start(CommandLine.Of("sh", "-c", script, _folder.Path, sources));

        Assert.True(await test.Ends(TimeSpan.FromMinutes(30)), test.ErrorText);
        Assert.True(test.Result().ExitCode == (hasBug ? 1 : 0), test.ErrorText + test.OutputText);
        return test.ErrorText + test.OutputText;
    }
}
