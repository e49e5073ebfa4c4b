using System;
using System.Buffers.Text;
using System.Collections.Generic;
using System.CommandLine;
using System.CommandLine.Parsing;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Operations;
using Testbed.Operations.Sessions;
using Testbed.Runner.Commands.Clients;
using Testbed.Runner.Commands.Flags;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Runner.Commands.Access;

/// <summary>`testbed delegation-tokens`, with the flags of kafka-delegation-tokens.sh.</summary>
internal sealed class DelegationTokensCommand(Output output)
{
    private const long TimeoutMs = ClientSession.ChangeTimeoutMs;

    private readonly ClientFlags _client = new();
    private readonly Option<bool> _create = new("--create") { Description = "Creates a token." };
    private readonly Option<bool> _renew = new("--renew") { Description = "Extends a token's validity." };
    private readonly Option<bool> _expire = new("--expire") { Description = "Ends a token's validity." };
    private readonly Option<bool> _describe = new("--describe") { Description = "Lists tokens." };
    private readonly Option<bool> _json = new("--json") { Description = "Prints JSON, without the HMAC." };
    private readonly Option<bool> _showsHmac =
        new("--show-hmac") { Description = "With --describe, the table has the tokens' secret HMACs." };

    private readonly Option<string?> _hmac = new("--hmac") { Description = "The token's HMAC, in base64." };
    private readonly Option<string[]> _owners = Principals("--owner-principal", "The token's owner.");
    private readonly Option<string[]> _renewers = Principals("--renewer-principal", "Who else may renew it.");
    private readonly Option<long?> _lifetime = Period("--max-life-time-period", "the broker's limit");
    private readonly Option<long?> _renewal = Period("--renew-time-period", "the broker's period");
    private readonly Option<long?> _expiry = Period("--expiry-time-period", "at once");

    public static Command Build(Output output) => new DelegationTokensCommand(output).Build();

    private static Option<string[]> Principals(string name, string description) =>
        new(name) { Description = description, HelpName = "User:name" };

    private static Option<long?> Period(string name, string otherwise) => new(name)
    {
        Description = $"A time from now. The default -1 means {otherwise}.",
        HelpName = "ms",
        CustomParser = NumberFlag.Between(-1, long.MaxValue),
    };

    private static string Date(long ms) => ms > DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
        ? "never"
        : $"{DateTimeOffset.FromUnixTimeMilliseconds(ms):yyyy-MM-ddTHH:mm}Z";

    private Command Build()
    {
        var command = new Command("delegation-tokens", "Creates, renews, expires and lists tokens.")
        {
            _create, _renew, _expire, _describe, _hmac, _owners, _renewers, _lifetime, _renewal, _expiry,
            _json, _showsHmac,
        };
        _client.AddTo(command);
        command.Validators.Add(Validate);
        command.SetAction(Run);
        return command;
    }

    private void Validate(CommandResult result)
    {
        if (FlagRules.RequireOne(result, _create, _renew, _expire, _describe))
        {
            FlagRules.Require(result, _hmac, _renew, _expire);
            FlagRules.Allow(result, _hmac, _renew, _expire);
            FlagRules.Allow(result, _owners, _create, _describe);
            FlagRules.Allow(result, _showsHmac, _describe);
            FlagRules.Exclude(result, _showsHmac, _json);
            FlagRules.Allow(result, _renewers, _create);
            FlagRules.Allow(result, _lifetime, _create);
            FlagRules.Allow(result, _renewal, _renew);
            FlagRules.Allow(result, _expiry, _expire);
        }
    }

    private async Task Run(ParseResult parsed, CancellationToken cancel)
    {
        await using var session = new ClientSession(_client.Target(parsed));
        var owners = parsed.GetValue(_owners) ?? [];
        if (parsed.GetValue(_describe))
        {
            Print(parsed, await session.Query(
                admin => admin.Tokens.Describe(owners, ClientSession.QueryTimeoutMs), cancel));
        }
        else if (parsed.GetValue(_create))
        {
            var owner = owners.Length <= 1
                ? owners.FirstOrDefault()
                : throw new CommandException("--create takes one --owner-principal", ExitCode.Usage);
            var (renewers, lifetimeMs) = (parsed.GetValue(_renewers) ?? [], parsed.GetValue(_lifetime) ?? -1);
            var created = await session.Change(
                admin => admin.Tokens.Create(owner, renewers, lifetimeMs, TimeoutMs), cancel);
            Print(parsed, [created]);
        }
        else
        {
            await SetExpiry(session, parsed, cancel);
        }
    }

    private async Task SetExpiry(ClientSession session, ParseResult parsed, CancellationToken cancel)
    {
        var (hmac, isRenewal) = (parsed.GetValue(_hmac)!, parsed.GetValue(_renew));
        if (!Base64.IsValid(hmac))
        {
            throw new CommandException("--hmac is not base64; copy it from --describe --show-hmac",
                ExitCode.Usage);
        }
        var expiry = await session.Change(
            admin => isRenewal
                ? admin.Tokens.Renew(hmac, parsed.GetValue(_renewal) ?? -1, TimeoutMs)
                : admin.Tokens.Expire(hmac, parsed.GetValue(_expiry) ?? -1, TimeoutMs),
            cancel);
        if (parsed.GetValue(_json))
        {
            output.PrintJson(new { ExpiryTimestamp = expiry.AtMs });
        }
        else
        {
            output.WriteLine($"New expiry date: {Date(expiry.AtMs)}");
        }
    }

    private void Print(ParseResult parsed, IReadOnlyList<DelegationToken> tokens)
    {
        if (parsed.GetValue(_json))
        {
            output.PrintJson(tokens.Select(static token => new
            {
                TokenId = token.Id,
                token.Owner,
                token.Requester,
                token.Renewers,
                IssueTimestamp = token.IssuedAtMs,
                ExpiryTimestamp = token.ExpiresAtMs,
                MaxTimestamp = token.RenewableUntilMs,
            }));
            return;
        }
        var showsHmac = parsed.GetValue(_create) || parsed.GetValue(_showsHmac);
        var table = new TextTable(
            "TOKENID", "HMAC", "OWNER", "REQUESTER", "RENEWERS", "ISSUEDATE", "EXPIRYDATE", "MAXDATE");
        foreach (var it in tokens)
        {
            table.Add(
                it.Id, showsHmac ? it.Hmac : "[hidden]", it.Owner, it.Requester,
                $"[{string.Join(',', it.Renewers)}]", Date(it.IssuedAtMs), Date(it.ExpiresAtMs),
                Date(it.RenewableUntilMs));
        }
        table.Print(output);
    }
}
