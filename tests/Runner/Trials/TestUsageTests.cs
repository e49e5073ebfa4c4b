using System;
using System.IO;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using System.Xml.Linq;
using Testbed.Operations;
using Testbed.Runner.Commands.Test;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Setup;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner.Trials;

/// <summary>`testbed test` refuses wrong flags before it starts any process.</summary>
public sealed class TestUsageTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("--input orders=IN -- no-such-program", "there is no program 'no-such-program' on the PATH")]
    [InlineData("--input orders=IN -- IN", "is not executable")]
    [InlineData("--input orders=IN --rnus 3 -- sh", "there is no flag --rnus")]
    [InlineData("--input orders=IN sh worker.sh", "'sh' stands before the --")]
    [InlineData("--input IN -- sh", "must be topic=file")]
    [InlineData("--input orders=missing.txt -- sh", "cannot read --input missing.txt")]
    [InlineData("--input orders=- -- sh", "has no lines")]
    [InlineData("--input orders=IN --faults kill,flood -- sh", "'flood' is no fault")]
    [InlineData("--input orders=IN --faults kill,drop-connections -- sh", "drop-connections needs --relay")]
    [InlineData("--input orders=IN --ordered --expect last-per-key -- sh", "--ordered does not go with")]
    [InlineData("--input orders=IN --jobs 2 --port 9092 -- sh", "cannot share a port")]
    [InlineData("--input orders=IN --jobs 2 --check true -- sh", "{job} or {dir}")]
    [InlineData("--input orders=IN --relay db=localhost -- sh", "must be host:port")]
    [InlineData("--input orders=IN --relay db=localhost:1 -- sh", "--relay db is not used")]
    [InlineData("--input orders=IN --replay burst:1:kill -- sh", "is not a text that a failure has printed")]
    [InlineData(
        "--input orders=IN --replay burst:2-9:kill,1,after,commit,orders-0,1,0 -- sh", "needs input 9")]
    [InlineData(
        "--input orders=IN --schema orders-value=missing.avsc -- sh",
        "cannot read --schema missing.avsc")]
    [InlineData("--post orders=IN -- sh", "must be /path=file or URL=file")]
    [InlineData("--post /orders=missing.txt -- sh", "cannot read --post missing.txt")]
    [InlineData("--post /orders=IN --header secret -- sh", "--header must be 'Name: value'")]
    [InlineData("--post http://localhost:1/a?b=c=IN --jobs 2 -- sh", "cannot share a port")]
    [InlineData("--post /orders=IN --key-separator : -- sh", "need --input")]
    [InlineData("--input orders=IN -- DEBUG=1 sh", "Set a variable with --env")]
    [InlineData("--header A:b -- sh", "--header needs --post")]
    [InlineData("--input orders=IN --faults kill,hold -- sh", "--faults hold needs --post")]
    [InlineData("--http api --status api=99 -- sh {api}", "with a status from 200 to 599")]
    [InlineData("--http api --status mail=204 -- sh {api}", "needs --http mail")]
    [InlineData("--http api=http://localhost:1 --status api=204 -- sh {api}", "forwards to a real server")]
    [InlineData("--http api -- sh", "--http api is not used")]
    [InlineData("--http http://localhost:1 -- sh", "must begin with a name")]
    [InlineData("--http api --service api=true -- sh {api}", "the same name, api")]
    [InlineData("--service dir=true -- sh", "a placeholder already")]
    [InlineData("--dump ls --jobs 2 -- sh", "{job} or {dir}")]
    [InlineData("--faults huge-offset -- sh", "no run can have it, because")]
    [InlineData("--faults partition-order -- sh", "it comes from runs with three partitions")]
    [InlineData("--faults tombstone --rule-out null-key,tombstone -- sh", "--rule-out tombstone contradicts")]
    [InlineData("--rule-out kill -- sh", "each service meets that")]
    [InlineData("--rule-out tombstones -- sh", "'tombstones' is no hazard")]
    [InlineData("--post /orders=IN --replay burst:all:tombstone,1 -- sh", "needs a record of --input")]
    [InlineData("--faults default,duplicate -- sh", "--faults duplicate needs --input or --post")]
    [InlineData("--accept gone:orders -- sh", "must be kind:topic:fault")]
    [InlineData("--accept lost:orders:flood -- sh", "'flood' is no fault")]
    [InlineData("--exact at --ignore at -- sh", "contradicts")]
    [InlineData("--name ../up -- sh", "may have only letters")]
    [InlineData("--file tests.yaml -- sh", "--file does not go with a command")]
    [InlineData("--file missing.yaml", "cannot read missing.yaml")]
    [InlineData("--save", "--save needs the command")]
    [InlineData("--save --file IN -- sh", "would start in another folder")]
    [InlineData("--runs 1 --", "the program is missing")]
    [InlineData("--runs 1", "there is no testbed.yaml here")]
    [InlineData("--input orders=IN --leave-out orders -- sh", "names an input")]
    [InlineData("--input orders=IN --replay burst:all:malformed,3 -- sh", "needs input 3")]
    [InlineData("--replay burst:all:outage,1,before,produce,out,1,0 -- sh", "is not a text that a failure")]
    public async Task A_mistake_is_named(string line, string words)
    {
        var run = await Run(line);

        Assert.Equal((ExitCode.Usage, ""), (run.ExitCode, run.Text));
        Assert.Contains(words, run.Error);
    }

    [Fact]
    public async Task A_test_that_cannot_run_is_an_error_in_JSON_and_JUnit()
    {
        var report = _folder.PathOf("reports/junit.xml");

        var run = await Run($"--input orders=IN --json --junit {report} -- no-such-program");

        Assert.Equal("error", $"{JsonNode.Parse(run.Text)!["result"]}");
        Assert.Contains("no-such-program", XDocument.Load(report).Descendants("error").Single().Value);
    }

    [Theory]
    [InlineData("burst:all:kill,1,before,produce,refunds,1,0")]
    [InlineData("trickle:3-5:freeze,1,after,commit,orders-0,2,900:outage,1,before,server-command,db,4,20")]
    [InlineData("burst/3:2:fail,2,before,http,api,1,8000,10,unavailable")]
    [InlineData("burst:all:duplicate,7")]
    [InlineData("burst:all:tombstone,1:tombstone,3")]
    [InlineData("trickle:3-4")]
    public void A_replay_text_is_read_as_it_was_written(string text) =>
        Assert.Equal(text, $"{RunCase.Parse(text)}");

    [Theory]
    [InlineData("default,tombstone", "all", "Tombstone")]
    [InlineData("default", "null-key", "")]
    public void Only_a_named_hazard_fails_a_test(string faults, string ruledOut, string failing)
    {
        var (_, choice) = FaultFlags.Read(faults, [ruledOut], hasServers: false);

        Assert.Equal(failing, string.Join(',', choice.Failing));
        Assert.Contains(HazardKind.NullKey, choice.RuledOut);
    }

    [Theory]
    [InlineData("{bootstrp}", "{bootstrap}")]
    [InlineData("--host={Bootstrap.host}", "{bootstrap}")]
    [InlineData("{bootstrap.port} ${bootstrp} {print} {id} {\"prot\":1}", null)]
    public void A_misspelt_placeholder_gets_a_warning(string word, string? meant)
    {
        var options = WrittenRecords.Options with { Command = ["sh", word] };

        var warnings = MisspeltPlaceholders.WarningsOf(options);

        Assert.Equal(meant, warnings.SingleOrDefault()?.Split(' ')[^1].TrimEnd('?'));
    }

    [Fact]
    public async Task A_mistake_of_a_file_belongs_to_no_test()
    {
        var result = JsonNode.Parse((await Run("--json --file IN")).Text)!;

        Assert.Contains("this is no file of tests", $"{result["error"]}");
        Assert.Empty(result["tests"]!.AsArray());
    }

    [Theory]
    [InlineData("--post http://localhost/a?token=Zq04 -- sh", "must end with =FILE")]
    [InlineData("--post http://app:ab=Zq04@localhost/a -- sh", "must end with =FILE")]
    [InlineData("--file YAML", "line 3: no anchor")]
    public async Task A_mistake_does_not_repeat_a_secret(string line, string words)
    {
        var file = _folder.PathOf("a.yaml");
        await File.WriteAllTextAsync(file, "command: sh\nenv:\n  DB_PASSWORD: *Zq04\n");

        var text = (await Run($"--json {line.Replace("YAML", file)}")).Text;

        Assert.DoesNotContain("Zq04", text);
        Assert.Contains(words, text);
    }

    [Fact]
    public async Task One_name_does_not_fit_several_tests()
    {
        var file = _folder.PathOf("two.yaml");
        await File.WriteAllTextAsync(file, "command: sh\ntests:\n  a: {runs: 1}\n  b: {runs: 1}\n");

        var result = JsonNode.Parse((await Run($"--json --file {file} --name c")).Text)!;

        Assert.Contains("--name needs the name of one test, such as a", $"{result["error"]}");
    }

    private async Task<Invocation> Run(string line)
    {
        var input = _folder.PathOf("orders.txt");
        await File.WriteAllTextAsync(input, "one\ntwo\n");
        return await Invocation.Run(
            ["test", .. line.Split(' ').Select(it => it.EndsWith("IN") ? it[..^2] + input : it)]);
    }
}
