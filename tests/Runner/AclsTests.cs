using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Node.Authorization;
using Testbed.Node.Settings;
using Testbed.Operations;
using Testbed.Server.Monitoring;
using Testbed.Tests.Shared;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Runner;

/// <summary>Tests `testbed acls`, SCRAM users in `testbed configs`, and the log of denials.</summary>
public sealed class AclsTests : IAsyncLifetime
{
    private readonly OwnBroker _broker =
        new([$"authorizer.class.name={SecuritySettings.StandardAuthorizer}", "super.users=User:ANONYMOUS"]);

    public Task InitializeAsync() => _broker.InitializeAsync();

    public Task DisposeAsync() => _broker.DisposeAsync();

    [Fact]
    public async Task ACLs_are_added_listed_and_kept_over_a_restart()
    {
        await Run("acls --add --allow-principal User:a --consumer --topic t --group g");
        await Run("acls --add --deny-principal User:b --deny-host ::1 --operation DESCRIBE_CONFIGS --topic t "
            + "--resource-pattern-type prefixed");
        await _broker.Restart();

        Assert.Equal(
            [
                "Current ACLs for resource `ResourcePattern(resourceType=TOPIC, name=t, "
                    + "patternType=LITERAL)`:",
                "\t(principal=User:a, host=*, operation=READ, permissionType=ALLOW)",
                "\t(principal=User:a, host=*, operation=DESCRIBE, permissionType=ALLOW)",
            ],
            (await Run("acls --list --topic t")).Lines);
        Assert.Equal(
            ["User:b ::1 DESCRIBE_CONFIGS DENY"], await List("--topic tx --resource-pattern-type match"));
        Assert.Equal(3, (await List("--principal User:a")).Count);
    }

    [Theory]
    [InlineData("10.0.0.*", true)]
    [InlineData("app.example", true)]
    [InlineData("10.0.0.7", false)]
    [InlineData("*", false)]
    public async Task A_grant_that_no_client_can_use_is_refused(string host, bool isRefused)
    {
        var added = await Run($"acls --add --allow-principal User:a --allow-host {host} --topic t");

        Assert.Equal(isRefused, added.ExitCode != ExitCode.Ok);
        Assert.Equal(isRefused, added.Error.Contains("no client has the address"));
    }

    [Fact]
    public async Task Removing_asks_first_unless_it_is_forced()
    {
        await Run("acls --add --allow-principal User:a --producer --topic t");

        var refused = await Run("acls --remove --topic t", input: "n\n");
        Assert.Equal(ExitCode.Failed, refused.ExitCode);
        Assert.Contains("operation=CREATE", refused.Error);
        await Run("acls --remove --topic t --allow-principal User:a --operation Create", input: "y\n");
        Assert.Equal(["User:a * WRITE ALLOW", "User:a * DESCRIBE ALLOW"], await List(""));
        await Run("acls --remove --topic t --force");
        Assert.Empty(await List(""));
    }

    [Theory]
    [InlineData("acls --add --allow-principal User:a", "name a resource")]
    [InlineData("acls --add --topic t", "name a principal")]
    [InlineData("acls --remove --topic t --operation Read --force", "name a principal")]
    [InlineData("acls --add --topic t --allow-principal a", "write User:a")]
    [InlineData("acls --add --group g --allow-principal User:a --operation Write", "are All, Read, Delete")]
    [InlineData("acls --add --topic t --allow-principal User:a --consumer", "--group")]
    [InlineData("acls --list --resource-pattern-type some", "--resource-pattern-type")]
    [InlineData("acls --add --cluster --allow-principal User:a --resource-pattern-type prefixed", "has no")]
    [InlineData("configs --alter --user a --add-config SCRAM-SHA-256=[password=a],hunter2=]", "=PASSWORD")]
    [InlineData("acls --list --bootstrap-controller localhost:1", "either --bootstrap-server or")]
    [InlineData("configs --alter --user a --add-config SCRAM-SHA-256=[pasword=hunter2]", "password=PASSWORD")]
    [InlineData("configs --alter --user a --add-config SCRAM-SHA-1=[password=hunter2]", "SCRAM-SHA-256=")]
    [InlineData("configs --alter --client a --add-config SCRAM-SHA-256=[password=hunter2]", "one named user")]
    [InlineData(
        "configs --alter --user a --add-config a=b SCRAM-SHA-256=[password=hunter2]", "password=[hid")]
    [InlineData("configs --alter --user a --add-config SCRAM-SHA-256=[password=a hunter2]", "'[hidden]'")]
    [InlineData("configs --alter --broker 1 --add-config ssl.key.password=a,hunter2", "is not a setting")]
    [InlineData("delegation-tokens --renew --token-hmac hunter2", "'[hidden]'")]
    [InlineData(
        "delegation-tokens --renew "
            + "hunter2+/AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA==",
        "'[hidden]'")]
    public async Task A_mistake_in_the_flags_is_named_without_quoting_a_password(string line, string expected)
    {
        var run = await Run(line);

        Assert.Equal(ExitCode.Usage, run.ExitCode);
        Assert.Contains(expected, run.Error);
        Assert.DoesNotContain("hunter2", run.Error + run.Text);
    }

    [Fact]
    public async Task SCRAM_passwords_are_set_described_and_deleted()
    {
        await Run("configs --alter --user a "
            + "--add-config SCRAM-SHA-256=[iterations=8192,password=x],SCRAM-SHA-512=[password=y]");
        await Run("configs --alter --user a --delete-config SCRAM-SHA-512");

        Assert.Equal(
            ["SCRAM credential configs for user-principal 'a' are SCRAM-SHA-256=iterations=8192"],
            (await Run("configs --describe --entity-type users")).Lines);
    }

    [Fact]
    public async Task Neither_configs_nor_log_dump_print_a_stored_secret()
    {
        const string Prefix = "listener.name.other.ssl.keystore.";
        await Run("configs --alter --user a --add-config SCRAM-SHA-256=[password=x]");
        await Run(
            $"configs --alter --broker 1 --add-config {Prefix}password=hunter2,{Prefix}location=/a.p12");
        await _broker.Restart();

        var described = (await Run("configs --describe --broker 1")).Text;
        var dumped = (await Invocation.Run(
            "log", "dump", Path.Combine(_broker.DataDirectory, "__cluster_metadata-0"), "--records")).Text;

        Assert.Contains($"{Prefix}location=/a.p12 sensitive=false", described);
        Assert.Matches("(?s)UserScramCredentialRecord.*/a.p12", dumped);
        Assert.DoesNotMatch("hunter2|salt|storedKey|serverKey", described + dumped);
    }

    [Fact]
    public void Denials_go_to_their_own_file_with_one_line_each_and_a_limit()
    {
        using var folder = new TemporaryFolder();
        using var console = new StringWriter();
        var log =
            new ConsoleLog(new NodeLog(console)) { DenialsFile = Path.Combine(folder.Path, "denied") };
        var denial = new AccessDenied(
            Requester.Of("a", "10.0.0.1"), ApiKey.Produce, AclOperation.Write, AclResource.Topic,
                "t\nforged");

        log.OnEvent(denial);

        Assert.EndsWith(
            "Z User:a at 10.0.0.1 is denied Write on Topic 't?forged' for Produce",
            Assert.Single(File.ReadAllLines(log.DenialsFile)));
        Assert.Empty(console.ToString());
        Enumerable.Range(0, 50_000).ToList().ForEach(_ => log.OnEvent(denial));
        Assert.InRange(File.ReadAllLines(log.DenialsFile).Length, 1_000, 25_000);
    }

    private Task<Invocation> Run(string line, string input = "") => Invocation.RunWith(
        Encoding.UTF8.GetBytes(input),
        [.. line.Split(' ', StringSplitOptions.RemoveEmptyEntries), "--bootstrap-server", _broker.Address]);

    private async Task<List<string>> List(string flags)
    {
        using var json = JsonDocument.Parse((await Run($"acls --list --json {flags}")).Text);
        string[] fields = ["principal", "host", "operation", "permissionType"];
        return [.. json.RootElement.EnumerateArray()
            .Select(acl => string.Join(' ', fields.Select(acl.GetProperty)))];
    }
}
