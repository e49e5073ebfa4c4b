using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Operations;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Launchers;
using Testbed.Testing.Processes.Relays;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Runner.Commands.Test;

/// <summary>
/// Parses the values of single flags of `testbed test`. A wrong one gives a <see cref="CommandException"/>.
/// </summary>
internal static class TestFlagValues
{
    public static KnownFailure Accepted(string text)
    {
        var parts = text.Split(':', StringSplitOptions.TrimEntries);
        var kinds = KnownFailure.Kinds.ToDictionary(static kind => CallWords.Name(kind));
        Require(
            parts.Length <= 3 && !parts.Contains("") && kinds.ContainsKey(parts[0]),
            $"--accept '{text}' must be kind:topic:fault, such as lost:refunds:kill. The kinds are "
                + $"{CallWords.List(kinds.Keys)}.");
        var fault = parts.ElementAtOrDefault(2) ?? KnownFailure.Any;
        Require(
            fault == KnownFailure.Any || ProcessFaults.Names.Contains(fault),
            $"--accept {text}: '{fault}' is no fault. Use * or {CallWords.List(ProcessFaults.Names)}.");
        return new(kinds[parts[0]], parts.ElementAtOrDefault(1) ?? KnownFailure.Any, fault);
    }

    /// <summary>The name also names the files of a failure.</summary>
    public static string ServiceName(string name)
    {
        Require(
            IsWord(name) && name[0] != '.', $"--name '{name}' may have only letters, digits, - _ and dots.");
        return name;
    }

    public static NewTopic Topic(string text) => text.Split(':') switch
    {
        [var name] => new(name),
        [var name, var count] when int.TryParse(count, CultureInfo.InvariantCulture, out var number)
            && number > 0 => new(name, number),
        _ => throw CommandException.NothingRun($"--topic '{text}' must be a name, or name:partitions."),
    };

    public static RelayTarget Relay(KeyValuePair<string, string> given)
    {
        var (name, colon) = (given.Key, given.Value.LastIndexOf(':'));
        var port = colon < 1 || given.Value.Contains('/') ? 0 : PortOf(given.Value[(colon + 1)..]);
        Require(port > 0, $"--relay {name}={given.Value}: the server must be host:port.");
        Require(!RunVariables.IsReserved(name), Reserved("--relay", name));
        return new(name, new NetworkAddress(given.Value[..colon].Trim('[', ']'), port), PortOf(name));
    }

    public static HttpTarget Http(string text)
    {
        var parts = text.Split('=', 2);
        var (name, source) = (Name("--http", parts[0]), parts.ElementAtOrDefault(1));
        var problem = source is null ? null : HttpStandIn.ProblemOf(source);
        Require(problem is null, $"--http {name}: {problem}");
        return new(name, source, PortOf(name));
    }

    public static StatusRule Status(string text) => StatusRule.Parse(text)
        ?? throw CommandException.NothingRun(
            $"--status '{text}' must be like 'api=204' or 'api POST /orders/*=201', with a status from 200 "
                + "to 599 and without a query.");

    public static (string Name, string Command) Dump(string command, int index) =>
        (index == 0 ? "dump" : $"dump{index + 1}", command);

    public static ServiceProgram Service(KeyValuePair<string, string> given) =>
        new(Name("--service", given.Key), GuardedProcess.InShell(given.Value));

    /// <summary>The file follows the last equals sign, because a URL may have a query.</summary>
    public static PostInput Post(string text, InputFiles files)
    {
        var sign = text.LastIndexOf('=');
        var words = text[..Math.Max(sign, 0)].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var (method, file) = (words is [var given, _] ? given : "POST", text[(sign + 1)..]);
        var hasTarget = words.Length is 1 or 2
            && (words[^1][0] is '/' or '{' || words[^1].Split("://")[0] is "http" or "https");
        Require(
            hasTarget && file is not "" && method.All(char.IsAsciiLetter),
            $"--post '{text}' must be /path=file or URL=file, such as /orders=orders.jsonl.");

        // Without a file, the end of a secret in the URL would be reported as one.
        Require(
            Path.Exists(file) || file is "-" || !SecretForms.In(text).Exists(it => it.End > sign),
            $"--post '{SecretForms.Hide(text)}' must end with =FILE, and that file must exist.");
        return new(method.ToUpperInvariant(), words[^1], file, files.Bodies(file));
    }

    /// <summary>The error does not quote the text, because it may have a password.</summary>
    public static KeyValuePair<string, string> Header(string text)
    {
        var parts = text.Split(':', 2, StringSplitOptions.TrimEntries);
        Require(
            parts is [var name, var value] && IsWord(name) && value.All(static it => it is >= ' ' and <= '~'),
            "--header must be 'Name: value' in ASCII, such as 'Content-Type: application/xml'.");
        return new(parts[0], parts[1]);
    }

    private static string Name(string flag, string name)
    {
        Require(IsWord(name), $"{flag} '{name}' must begin with a name, such as {flag} payments=...");
        Require(!RunVariables.IsReserved(name) && name != "port", Reserved(flag, name));
        return name;
    }

    private static string Reserved(string flag, string name) =>
        $"{flag} {name}: that name is a placeholder already. Choose another.";

    public static bool IsWord(string text) =>
        text is not "" && text.All(static it => char.IsAsciiLetterOrDigit(it) || it is '-' or '_' or '.');

    private static int PortOf(string text) =>
        ushort.TryParse(text, CultureInfo.InvariantCulture, out var port) ? port : 0;

    private static void Require(bool isRight, string mistake)
    {
        if (!isRight)
        {
            throw CommandException.NothingRun(mistake);
        }
    }
}
