using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Interop;

/// <summary>
/// Each client writes a record and reads it back with every protocol and mechanism, on one node and on a
/// cluster. Each login that must be refused ends with the client's usual error, before any timeout.
/// </summary>
[Collection(nameof(SecureTests))]
public sealed class LoginTests(SecureFixture fixture, ITestOutputHelper output)
{
    private const string Ok = "ok";

    /// <summary>Below the clients' timeouts, and long enough for a busy machine.</summary>
    private const int LimitMs = 25_000;

    private const string OfOpenSsl =
        "alert (handshake failure|bad certificate|certificate required)|verify failed"
        + "|certificate has expired|local issuer";

    private static readonly Errors OfLibrdkafka =
        new(OfOpenSsl, "SASL authentication error", "Topic authorization failed");

    /// <summary>Debian's librdkafka cannot request tokens, so kcat can only make unsigned ones.</summary>
    [FactWith(Need.Kcat)]
    public async Task Kcat_logs_in_or_is_refused()
    {
        var logins = WithValidTokens();
        Check(logins, await Each(logins, 8, Kcat), OfLibrdkafka);
    }

    [FactWith(Need.ConfluentPython)]
    public Task Confluent_python_logs_in_or_is_refused() => RunScript(
        Clients.PythonCommand(Clients.ConfluentPython, "login_confluent.py", SecureNodes.Topic),
        OfLibrdkafka);

    /// <summary>This client sends SaslHandshake v0 and bare messages, so a refusal is a close.</summary>
    [FactWith(Need.KafkaPython)]
    public async Task Kafka_python_logs_in()
    {
        var logins = fixture.Logins.Where(static login => login.Refusal == Refusal.None).ToList();
        var command = Clients.PythonCommand(Clients.KafkaPython, "login_kafka_python.py", SecureNodes.Topic);
        Check(logins, Parse(await ClientProgram.Run(command, Json(logins))), new("", "", ""));
    }

    [FactWith(Need.KafkaJs)]
    public Task Kafkajs_logs_in_or_is_refused() => RunScript(
        Clients.NodeCommand("login.mjs", SecureNodes.Topic),
        new(OfOpenSsl, "KafkaJSSASLAuthenticationError", "Topic authorization failed"));

    [Fact]
    public async Task Confluent_Kafka_logs_in_or_is_refused()
    {
        var logins = WithValidTokens();
        Check(logins, await Each(logins, 8, ConfluentLogin.Try), OfLibrdkafka);
    }

    [FactWith(Need.Long | Need.JavaTools)]
    public async Task Java_client_logs_in_and_reauthenticates_or_is_refused()
    {
        var logins = WithValidTokens();
        var renewing = fixture.Cluster.At("RENEWING", "SCRAM-SHA-256");
        var unsigned = fixture.Node.At("UNSIGNED_SASL_SSL", Login.Bearer) with { TokenUrl = null };
        logins.InsertRange(0, [renewing, unsigned]);
        var files = logins.Select(login => fixture.Node.FileOf(
            login, $"name={login.Name}", $"renewals={(login == renewing ? 1 : 0)}"));
        var source = Path.Combine(Clients.TestFolder, "java", "Logins.java");
        var run = await ClientProgram.Run(
            AllowingTokens(JavaTool.Command("class", [source, SecureNodes.Topic, .. files])));
        Check(logins, Parse(run), OfJava);
    }

    /// <summary>Each command is a process, so only the long test tries every login.</summary>
    [Fact]
    public async Task Testbed_commands_log_in_or_are_refused()
    {
        var logins = fixture.Logins
            .Where(static login => LongTheoryAttribute.IsWanted
                || login.Name is "3 SASL_SSL OAUTHBEARER" or "1 SSL, expired certificate")
            .ToList();
        var errors = new Errors("certificate", "Authentication failed", "TOPIC_AUTHORIZATION_FAILED");
        Check(logins, await Each(logins, 2, Testbed), errors);
    }

    [FactWith(Need.Long)]
    public async Task Testbed_refuses_a_certificate_that_does_not_name_the_host()
    {
        var login = fixture.Node.At("NAMELESS");
        var refused = await ClientProgram.Run(fixture.Node.Testbed(login, "topics", "--list"));
        Assert.Contains($"does not name {fixture.Node.Hosts[0]}", refused.Errors);
        var file = fixture.Node.FileOf(login, "ssl.endpoint.identification.algorithm=");
        string[] list = ["topics", "--list", "--bootstrap-server", login.Bootstrap, "--command-config", file];
        (await ClientProgram.Run(TestbedProgram.Run(list))).Succeeded();
    }

    /// <summary>
    /// Only the long test tries every login. The short one uses a certificate of an intermediate authority,
    /// with which Java's second connection tries to resume the TLS session of its first.
    /// </summary>
    [FactWith(Need.JavaTools)]
    public async Task Kafkas_topics_tool_logs_in_or_is_refused()
    {
        var logins = WithValidTokens()
            .FindAll(static one => LongTheoryAttribute.IsWanted || one.Name == "1 SSL");
        var outcomes = await Each(logins, 2, async login =>
        {
            var run = await ClientProgram.Run(AllowingTokens(Clients.JavaCommand(
                "topics", login.Bootstrap, "--command-config", fixture.Node.FileOf(login),
                "--describe", "--topic", SecureNodes.Topic)));
            return run.ExitCode == 0 && run.Text.Contains("Leader:") ? Ok : run.Text + run.Errors;
        });
        // The tool looks for the topic in a list, which has only the topics that the user may see.
        Check(logins, outcomes, OfJava with { Permission = "does not exist" });
    }

    private static Errors OfJava =>
        new("SslAuthenticationException", "SaslAuthenticationException", "TopicAuthorizationException");

    private static byte[] Json(IEnumerable<Login> logins) =>
        JsonSerializer.SerializeToUtf8Bytes(logins, JsonSerializerOptions.Web);

    /// <summary>A script prints a line for each login: its name, the milliseconds and the outcome.</summary>
    private static List<Outcome> Parse(ClientRun run) =>
    [
        .. run.Succeeded().Lines.Select(static line => line.Split('\t')).Where(static one => one.Length == 3)
            .Select(static one => new Outcome(one[0], long.Parse(one[1], null), one[2])),
    ];

    private static async Task<List<Outcome>> Each(
        IReadOnlyList<Login> logins, int atOnce, Func<Login, Task<string>> attempt)
    {
        var outcomes = new Outcome[logins.Count];
        var options = new ParallelOptions { MaxDegreeOfParallelism = atOnce };
        await Parallel.ForAsync(0, logins.Count, options, async (index, _) =>
        {
            var since = Stopwatch.StartNew();
            var text = await attempt(logins[index]);
            outcomes[index] = new(logins[index].Name, since.ElapsedMilliseconds, text.Replace('\n', ' '));
        });
        return [.. outcomes];
    }

    private static async Task<string> Kcat(Login login)
    {
        var settings = login.Librdkafka;
        if (login.Mechanism == Login.Bearer)
        {
            var port = SecureNodes.PortOf(login.Protocol);
            var unsigned = SecureNodes.PortOf($"UNSIGNED_{login.Protocol}");
            settings["bootstrap.servers"] = login.Bootstrap.Replace($":{port}", $":{unsigned}");
            settings["enable.sasl.oauthbearer.unsecure.jwt"] = "true";
            settings["sasl.oauthbearer.config"] = $"principal={login.User}";
        }
        string[] flags =
        [
            "-t", SecureNodes.Topic, "-X", "fetch.wait.max.ms=10",
            .. settings.SelectMany(static one => new[] { "-X", $"{one.Key}={one.Value}" }),
        ];
        var bootstrap = settings["bootstrap.servers"];
        return await WriteAndRead(
            Clients.KcatCommand(bootstrap, ["-P", .. flags]),
            Clients.KcatCommand(bootstrap, ["-C", "-e", .. flags]));
    }

    private static async Task<string> WriteAndRead(CommandLine write, CommandLine read)
    {
        var value = $"{Guid.NewGuid()}\n";
        var run = await ClientProgram.Run(write, Encoding.UTF8.GetBytes(value));
        run = run.ExitCode == 0 ? await ClientProgram.Run(read) : run;
        return run.ExitCode == 0 && run.Text.Contains(value) ? Ok : run.Errors;
    }

    /// <summary>A client that gets its own token does not send one that has expired.</summary>
    private List<Login> WithValidTokens() =>
        [.. fixture.Logins.Where(static login => login.User != MockOAuthProvider.Late)];

    private Task<string> Testbed(Login login) => WriteAndRead(
        fixture.Node.Testbed(login, "produce", "--topic", SecureNodes.Topic),
        fixture.Node.Testbed(
            login, "consume", "--topic", SecureNodes.Topic, "--from-beginning", "--exit-at-end"));

    /// <summary>Kafka's client requests tokens only from the URLs that a system property lists.</summary>
    private CommandLine AllowingTokens(CommandLine java)
    {
        var environment = new Dictionary<string, string>(java.Environment);
        environment["JAVA_TOOL_OPTIONS"] += " -Dorg.apache.kafka.sasl.oauthbearer.allowed.urls="
            + $"{fixture.Node.Provider.TokenUrl},{fixture.Cluster.Provider.TokenUrl}";
        return java with { Environment = environment };
    }

    private async Task RunScript(CommandLine command, Errors errors) =>
        Check(fixture.Logins, Parse(await ClientProgram.Run(command, Json(fixture.Logins))), errors);

    private void Check(IReadOnlyList<Login> logins, List<Outcome> outcomes, Errors errors)
    {
        outcomes.ForEach(one => output.WriteLine($"{one.Name}: {one.Ms} ms: {one.Text}"));
        var wrong = logins.Where(login => outcomes.Find(one => one.Name == login.Name) is not { } outcome
            || (outcome.Text != Ok && outcome.Ms > LimitMs)
            || !Regex.IsMatch(outcome.Text, errors.Of(login.Refusal), RegexOptions.NonBacktracking));
        Assert.Equal("", string.Join("; ", wrong.Select(static login => login.Name)));
        outcomes.ForEach(static one => SecureFixture.AssertNoSecret(one.Text));
    }

    private sealed record Outcome(string Name, long Ms, string Text);

    /// <summary>The patterns of a client's errors.</summary>
    private sealed record Errors(string Tls, string Sasl, string Permission)
    {
        public string Of(Refusal refusal) => refusal switch
        {
            Refusal.Tls => Tls,
            Refusal.Sasl => Sasl,
            Refusal.Permission => Permission,
            _ => $"^{Ok}$",
        };
    }
}
