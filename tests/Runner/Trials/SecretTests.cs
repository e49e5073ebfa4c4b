using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Runtime.Versioning;
using System.Text;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Runner.Commands.Flags;
using Testbed.Runner.Commands.Test;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Setup;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner.Trials;

/// <summary>The filter for secrets, replay lines and saved tests, without any run.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class SecretTests
{
    private readonly TestFlags _flags = new();

    [SeededProperty]
    public void A_secret_of_a_flag_is_hidden_however_a_program_prints_it(ulong seed)
    {
        var (made, filter) = (new MadeUpSecrets(seed), new SecretFilter());
        var words = WordsOf(made);

        new TestSecrets(_flags).AddTo(filter, Parse(words));

        var printed = made.Values.Concat(words).SelectMany(static it => new[]
        {
            $"got {it}.", JsonSerializer.Serialize(it), Uri.EscapeDataString(it), CallWords.Short(it, 12),
            $"\"{Convert.ToBase64String(Encoding.UTF8.GetBytes($"app:{it}"))}\"",
        });
        made.AssertNoneIn(filter.Hide(string.Join('\n', printed)));
    }

    [SeededProperty]
    public void The_secrets_of_an_unknown_record_are_hidden_at_any_cut(ulong seed, byte length)
    {
        var made = new MadeUpSecrets(seed);

        made.AssertNoneIn(new SecretFilter().Hide(CallWords.Short(made.Record(1), length)));
    }

    [Theory]
    [InlineData("invalid token: Expired, so the password is asked for")]
    [InlineData("PASSWORD_FILE=/run/secrets/db TOKEN_URL=https://id.test/token max_tokens=4096")]
    [InlineData("Basic authentication has failed at http://db.test:8080/a@b, bypass=always")]
    [InlineData("""{"tokenType":"Bearer","hasPassword":true,"secretary":"Ada"}""")]
    [InlineData("--accept lost:password-resets:kill postgres://app:${PGPASSWORD}@{db}")]
    [InlineData("the test reads postgres-0")]
    public void A_text_without_a_secret_stays(string text)
    {
        var filter = new SecretFilter();
        filter.AddValue("PGPASSWORD", "postgres");
        filter.AddValue("DB_PASSWORD", "test");

        Assert.Equal(text, filter.Hide(text));
    }

    [Theory]
    [InlineData("mysql -uroot -pS3cret;touch done", "mysql -uroot -p***;touch done")]
    [InlineData("curl -u app:S3cret&&touch done", "curl -u app:***&&touch done")]
    [InlineData("mysql -p'S3 c;ret' shop", "mysql -p'***' shop")]
    public void A_password_in_a_command_ends_where_the_shell_ends_it(string command, string hidden) =>
        Assert.Equal(hidden, new SecretFilter().Hide(command));

    [Fact]
    public void A_password_that_is_a_word_is_hidden_in_a_log_and_after_its_name()
    {
        var filter = new SecretFilter();
        filter.AddValue("DB_PASSWORD", "hunter");

        Assert.Equal("hidden0001 of the hunters", filter.HideInLog("hunter of the hunters"));
        Assert.Equal("password=***", filter.Hide("password=hunter"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task A_replay_line_has_no_secret_and_gives_the_same_words(ulong seed)
    {
        var made = new MadeUpSecrets(seed);
        var words = WordsOf(made);
        var one = RunCase.Parse("burst:all:kill,1,before,produce,out,1,0")!;

        var line = ReplayLine.Of(_flags, Parse(words), test: null, one);

        made.AssertNoneIn(line);
        var arguments = line[line.IndexOf("--replay", StringComparison.Ordinal)..];
        var shell = new ProcessStartInfo("/bin/sh", ["-c", $"printf '%s\\0' {arguments}"]);
        Assert.NotEqual(0, (await ProcessRun.Of(shell)).ExitCode);
        VariablesOf(Parse(words)).ForEach(it => shell.Environment[it.Name] = it.Value);
        var run = await ProcessRun.Of(shell);
        Assert.Equal(["--replay", $"{one}", .. words, ""], run.Output.Split('\0'));
    }

    [SeededProperty(MaxTest = 20)]
    public void A_saved_test_has_no_secret_and_its_file_keeps_its_mode(ulong seed)
    {
        const UnixFileMode Own = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var (made, path) = (new MadeUpSecrets(seed), $"saved-{Guid.NewGuid():N}.yaml");
        try
        {
            File.WriteAllText(path, "");
            File.SetUnixFileMode(path, Own);

            new TestFileWriter(_flags, Parse(["--file", path, .. WordsOf(made)]), "a").Write([]);

            made.AssertNoneIn(File.ReadAllText(path));
            Assert.Equal(Own, File.GetUnixFileMode(path));
        }
        finally
        {
            File.Delete(path);
        }
    }

    private static string[] WordsOf(MadeUpSecrets made) =>
    [
        .. made.Variables().SelectMany(static it => new[] { "--env", $"{it.Key}={it.Value}" }),
        .. made.Headers().SelectMany(static it => new[] { "--header", it }),
        "--before", made.ShellCommand(), "--service", $"api={made.ShellCommand()}", "--", "app",
        .. made.Arguments(),
    ];

    private List<(string Name, string Value)> VariablesOf(ParseResult parsed)
    {
        var secrets = new TestSecrets(_flags);
        var command = parsed.GetRequiredValue(_flags.Service);
        var found = TestFlags.GivenIn(parsed).SelectMany(secrets.In)
            .Concat(command.SelectMany((_, at) => TestSecrets.InCommand(command, at)));
        return [.. found.Select(it => (secrets.VariableOf(it), it.Value))];
    }

    private ParseResult Parse(string[] words)
    {
        var command = new Command("test");
        _flags.AddTo(command);
        return command.Parse(words, CommandChecks.Parsing);
    }
}
