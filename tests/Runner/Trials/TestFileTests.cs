using System;
using System.CommandLine;
using System.IO;
using System.Linq;
using Testbed.Operations;
using Testbed.Runner.Commands.Flags;
using Testbed.Runner.Commands.Terminal;
using Testbed.Runner.Commands.Test;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner.Trials;

/// <summary>testbed.yaml becomes a command line. In a row, | stands for the end of a line.</summary>
public sealed class TestFileTests : IDisposable
{
    private const string Start = "tests:|  a:|    command: sh|";

    private readonly TestFlags _flags = new();
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(
        "input: {orders: o.jsonl, refunds: r.jsonl}", "--input orders=o.jsonl --input refunds=r.jsonl")]
    [InlineData("input: orders=o.jsonl", "--input orders=o.jsonl")]
    [InlineData("input:|      - orders: a|      - orders: b", "--input orders=a --input orders=b")]
    [InlineData("env: {PIN: 007, ON: no}", "--env PIN=007 --env ON=no")]
    [InlineData("env: {API: {api}, NONE: }", "--env API={api} --env NONE=")]
    [InlineData("http: [api, {mail: answers}]", "--http api --http mail=answers")]
    [InlineData("status: {api POST /write: 204}", "--status api POST /write=204")]
    [InlineData("header: {X-Id: 7}", "--header X-Id: 7")]
    [InlineData("topic: {audit: 3, plain: }", "--topic audit:3 --topic plain")]
    [InlineData("faults: [kill, deploy]", "--faults kill,deploy")]
    [InlineData("ordered: yes", "--ordered")]
    [InlineData("key-separator: '--'", "--key-separator=--")]
    [InlineData("env: A=${NOT_SET_ANYWHERE:-b} $${C}", "--env A=b ${C}")]
    [InlineData("before: echo ${NOT_SET_ANYWHERE}  # a comment", "--before echo ${NOT_SET_ANYWHERE}")]
    public void A_key_becomes_its_flag(string keys, string flags) =>
        Assert.Equal($"--name a {flags} -- sh", LineOf($"{Start}    {keys}"));

    [Theory]
    [InlineData("python3 a.py {bootstrap}", "python3,a.py,{bootstrap}")]
    [InlineData("[java, -cp, 'a b', {bootstrap}]", "java,-cp,a b,{bootstrap}")]
    [InlineData("cd app && npm start", "/bin/sh,-c,cd app && npm start")]
    [InlineData("DEBUG=1 ./worker", "/bin/sh,-c,DEBUG=1 ./worker")]
    public void A_command_is_a_list_or_a_line(string command, string words) =>
        Assert.Equal(words, string.Join(',', WordsOf($"tests:|  a:|    command: {command}").Skip(3)));

    [Theory]
    [InlineData("", "--budget 9 --seed 2 --env A=1 --runs 6 --env B=2")]
    [InlineData("--runs 7 --env C=3", "--budget 9 --seed 2 --env A=1 --env B=2 --runs 7 --env C=3")]
    [InlineData("--replay burst:all", "--env A=1 --env B=2 --replay burst:all")]
    public void A_test_adds_to_the_top_and_the_command_line_to_both(string typed, string flags) =>
        Assert.Equal(
            $"--name a {flags} -- sh",
            LineOf($"runs: 5|budget: 9|seed: 2|env: A=1|{Start}    runs: 6|    env: B=2", typed));

    [Fact]
    public void A_file_from_Windows_may_merge_anchors() => Assert.Equal(
        "--name a --seed 2 --runs 6 -- sh",
        LineOf($"x-top: &top {{runs: 5, seed: 2}}|{Start}    <<: *top|    runs: 6".Replace("|", "\r|")));

    [Theory]
    [InlineData(Start + "    inputs: a=b", "line 4: there is no key 'inputs'. Did you mean input?")]
    [InlineData(Start + "    --after_start: ls", "Did you mean after-start?")]
    [InlineData(Start + "    runs:", "line 4: runs has no value")]
    [InlineData(Start + "    runs: [1, 2]", "line 4: runs takes one value")]
    [InlineData(Start + "    seed: 1|    runs: many", "line 5: ")]
    [InlineData(Start + "    expect: exactly_once", "line 4: ")]
    [InlineData(Start + "    ordered: maybe", "line 4: ordered must be true or false")]
    [InlineData(Start + "    faults: [kill, flood]", "line 4: --faults: 'flood' is no fault")]
    [InlineData(
        Start + "    input:|      a: IN|      b: missing.txt", "line 6: cannot read --input missing.txt")]
    [InlineData(Start + "    env:|      A: ${NOT_SET_ANYWHERE}", "line 5: the variable NOT_SET_ANYWHERE")]
    [InlineData(Start + "    runs: 1|    runs: 2", "Write the key once")]
    [InlineData(Start + "    before: {dir}/setup.sh", "begins with a placeholder in quotes")]
    [InlineData(Start + "\truns: 1", "line 4: ")]
    [InlineData(Start + "    before: 'open", "line 4: ")]
    [InlineData(Start + "    accept:|      - *:orders", "line 5: ")]
    [InlineData(Start + "    junit: out.xml", "line 4: junit is about all tests")]
    [InlineData(Start + "---|runs: 1", "a second document")]
    [InlineData("tests:|  a:|    runs: 1", "line 2: the test a needs a command")]
    [InlineData("tests:|  a:|    runs: 1|    command: no-such-program", "line 4: there is no program")]
    [InlineData("tests:|  - command: sh", "line 2: each test needs a name")]
    [InlineData("tests:|  ../a:|    command: sh", "line 2: the name '../a'")]
    [InlineData("services:|  kafka:|    image: kafka", "line 1: this looks like a file of Compose")]
    [InlineData("just words", "line 1: this is no file of tests")]
    public void A_mistake_gets_its_line(string text, string words)
    {
        var input = _folder.PathOf("orders.txt");
        File.WriteAllText(input, "one\n");
        using var output = new Output(Stream.Null, Stream.Null, TextWriter.Null);

        var error = Assert.Throws<CommandException>(
            () => Open(text.Replace(": IN", $": {input}"), "").Chosen[0].Prepare(new(output)));

        Assert.StartsWith("testbed.yaml, line ", error.Message);
        Assert.Contains(words, error.Message);
    }

    [Fact]
    public void A_saved_command_line_is_read_as_it_was_typed()
    {
        var path = $"saved-{Guid.NewGuid():N}.yaml";
        string[] flags =
        [
            "--input", "orders=a #1.jsonl", "--input", "orders=b", "--post", "PUT /o?a=b=o.jsonl",
            "--ordered", "--env", "A={dir}/x", "--env", "B=${HOME}", "--env", "C=", "--env", "D=it's: \"so\"",
            "--before", "psql -c 'a'\nls \"$HOME\"", "--http", "api", "--header", "X-Id: 7",
            "--accept", "lost:*",
        ];
        string[] command = ["--", "java", "-cp", "libs/*", "", "{bootstrap}", "${X}"];
        try
        {
            File.WriteAllText(path, "# ours\r\ntests:\r\n    first:\r\n        command: sh");

            new TestFileWriter(_flags, Parse(["--file", path, .. flags, .. command]), "a")
                .Write([new("noise", "value.at of out (time)", "runs")]);

            var text = File.ReadAllText(path);
            var saved = new TestFile(_flags, Parse([]), path, text).Chosen[1];
            Assert.Equal(["--name", "a", .. flags, .. command], saved.Words());
            Assert.StartsWith("# ours\r\n", text);
            Assert.Contains("# exact: value.at\r\n", text);
            Assert.Throws<CommandException>(
                () => new TestFileWriter(_flags, Parse(["--file", path, .. command]), "a"));
        }
        finally
        {
            File.Delete(path);
        }
    }

    [Fact]
    public void A_saved_file_has_no_secret()
    {
        var path = $"saved-{Guid.NewGuid():N}.yaml";
        string[] words =
        [
            "--file", path, "--env", "DB=postgres://app:hunter2@{db}", "--env", "API_TOKEN=hunter2",
            "--header", "Authorization: Bearer hunter2", "--", "sh",
        ];
        try
        {
            var line = new TestFileWriter(_flags, Parse(words), "a").Write([]);

            Assert.DoesNotContain("hunter2", File.ReadAllText(path));
            Assert.EndsWith("set API_TOKEN, AUTHORIZATION, DB_PASSWORD in the environment.", line);
        }
        finally
        {
            File.Delete(path);
        }
    }

    private ParseResult Parse(string[] words)
    {
        var command = new Command("test");
        _flags.AddTo(command);
        return command.Parse(words, CommandChecks.Parsing);
    }

    private TestFile Open(string text, string typed) => new(
        _flags,
        Parse(typed.Split(' ', StringSplitOptions.RemoveEmptyEntries)),
        TestFile.UsualName,
        text.Replace('|', '\n'));

    private string[] WordsOf(string text, string typed = "") =>
        Assert.Single(Open(text, typed).Chosen).Words();

    private string LineOf(string text, string typed = "") => string.Join(' ', WordsOf(text, typed));
}
