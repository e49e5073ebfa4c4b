using System;
using System.Collections.Generic;
using System.IO;
using System.Runtime.Versioning;
using System.Text.RegularExpressions;
using System.Threading.Tasks;
using Testbed.Testing.Processes.Launchers;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner.Trials;

/// <summary>The command lines of Docker, against a mock that prints its arguments.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class ContainerCommandTests : IDisposable
{
    private const string Run = "run|--env=BROKERS|--env-file=FILE";
    private const string Own = "--network=host|--stop-timeout=0";
    private const string Added = $"--name=testbed|{Own}|--volume=DIR:DIR:z";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("docker run --rm -ite A=b -v /a:/b host:5000/shop/billing:1.2 python main.py", "billing")]
    [InlineData("cd x && podman --log-level error container run -e 'A=b c' billing@sha256:12", "billing")]
    [InlineData("docker run $IMAGE", "service")]
    [InlineData("python billing.py --profile docker", "billing")]
    public void A_service_is_named_after_its_image(string line, string name) =>
        Assert.Equal(name, ProgramPath.NameOf(["sh", "-c", line]));

    [Theory]
    [InlineData("python3 -m shop.main --bind localhost:80", "shop")]
    [InlineData("/venv/bin/python -m uvicorn --host 0.0.0.0 items.api:app", "items")]
    [InlineData("gunicorn -b localhost:8080 orders:app", "orders")]
    public void A_Python_service_is_named_after_its_module(string line, string name) =>
        Assert.Equal(name, ProgramPath.NameOf(line.Split(' ')));

    [Theory]
    [InlineData("docker compose -f a.yaml up -d", "behind `docker compose`")]
    [InlineData("docker-compose up", "behind `docker-compose`")]
    [InlineData("podman exec app worker", "behind `podman exec`")]
    [InlineData("sudo -E docker run app", "Put sudo before testbed")]
    [InlineData("env /usr/bin/docker run app", "Leave out its folder")]
    public void A_container_out_of_reach_is_refused(string line, string words)
    {
        Assert.Contains(words, ContainerCommand.Refusal(line.Split(' ')));
        Assert.Contains(words, ContainerCommand.Refusal(["sh", "-c", line]));
    }

    [Theory]
    [InlineData("run app -d \"it's\" '' '$x *'", $"{Run}|{Added}|app|-d|it's||$x *|")]
    [InlineData("run -ite 'A=b c' --rm -m1g app", $"{Run}|-e=A=b c|--rm=true|-m=1g|{Added}|app|")]
    [InlineData("-l run container run --net host -p 80:80/tcp app", $"-l|run|{Run}|{Added}|app|")]
    [InlineData("run --name mine -v DIR:DIR app", $"{Run}|-v=DIR:DIR|--name=mine|{Own}|app|")]
    [InlineData("build -t run .", "build|-t|run|.|")]
    [InlineData("compose up -d db", "compose|up|-d|db|")]
    public async Task The_engine_gets_the_flags_of_a_test(string words, string expected) =>
        Assert.Equal((0, expected), await Launch(words));

    [Theory]
    [InlineData("run -itd app", "run -d")]
    [InlineData("run --network=shop app", "run --network shop")]
    [InlineData("run -p 8080:80 app", "run -p 8080:80")]
    [InlineData("run --restart always app", "run --restart")]
    [InlineData("compose up app", "compose up")]
    public async Task A_flag_that_cannot_work_is_named(string words, string named)
    {
        var (exitCode, text) = await Launch(words);

        Assert.Equal(125, exitCode);
        Assert.StartsWith($"testbed test cannot use `docker {named}`. ", text);
    }

    private static string FileName(Match path) =>
        File.ReadAllText(path.Value) == "a.b=c d\n" ? "FILE" : path.Value;

    private async Task<(int ExitCode, string Text)> Launch(string words)
    {
        await File.WriteAllTextAsync(_folder.PathOf("docker"), "#!/bin/sh\nprintf '%s|' \"$@\"\n");
        File.SetUnixFileMode(_folder.PathOf("docker"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var variables = new Dictionary<string, string>
        {
            ["PATH"] = $"{_folder.Path}:{Environment.GetEnvironmentVariable("PATH")}",
            ["BROKERS"] = "secret",
            ["a.b"] = "c d",
        };
        var line = GuardedProcess.InShell($"true; docker {words.Replace("DIR", _folder.Path)}");
        using var program = new LaunchedProgram(line, variables, _folder.Path);
        var output = new OutputTail(new());
        await Deadline.Of(output.Follow(program));
        var text = output.Text.Replace(_folder.Path, "DIR");
        text = Regex.Replace(text, @"(?<=--env-file=)[^|]+", FileName, RegexOptions.None, Deadline.Limit);
        return (await program.Exited, Regex.Replace(text, @"-\w{6}-\d+", "", RegexOptions.NonBacktracking));
    }
}
