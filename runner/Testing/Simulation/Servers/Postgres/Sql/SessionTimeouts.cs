using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// The timeouts of one session, which the bridge applies in virtual time. The server keeps them under other
/// names, so SET LOCAL, rollbacks and RESET work as usual.
/// </summary>
internal sealed class SessionTimeouts
{
    public const string Prefix = "testbed.";
    public const string Statement = "statement_timeout";
    public const string Lock = "lock_timeout";
    public const string Deadlock = "deadlock_timeout";
    public const string IdleInTransaction = "idle_in_transaction_session_timeout";
    public const string Idle = "idle_session_timeout";
    public const string Transaction = "transaction_timeout";

    private const long DeadlockDefaultMs = 1_000;

    private readonly Dictionary<string, long> _msByName = [];

    public static IReadOnlyList<string> Names { get; } =
        [Statement, Lock, Deadlock, IdleInTransaction, Idle, Transaction];

    /// <summary>Defines all the settings, keeps the values that they have, and returns them.</summary>
    public static string DefiningSql { get; } = string.Concat(Names.Select(static name =>
        $"select real_set_config('{Prefix}{name}', "
        + $"coalesce(real_current_setting('{Prefix}{name}', true), ''), false);"));

    /// <summary>Returns the values. Unlike a query, SHOW gives a transaction no snapshot.</summary>
    public static string ShowingSql { get; } =
        string.Concat(Names.Select(static name => $"show {Prefix}{name};"));

    /// <summary>Returns the timeout in milliseconds; 0 for none.</summary>
    public long this[string name] => _msByName.GetValueOrDefault(name) is 0 && name == Deadlock
        ? DeadlockDefaultMs
        : _msByName.GetValueOrDefault(name);

    /// <summary>Returns the milliseconds that SET gives the name at this index, or null.</summary>
    public static long? ValueAt(SqlStatement statement, int at) => statement[at + 2] switch
    {
        _ when statement[at + 1].Word is not ("=" or "to") => null,
        { Word: "default" } => 0,
        { Value: var text } => Parse(text),
    };

    /// <summary>Takes the rows of <see cref="DefiningSql"/> or <see cref="ShowingSql"/>.</summary>
    public void Read(IEnumerable<string?[]> rows)
    {
        foreach (var (name, row) in Names.Zip(rows))
        {
            _msByName[name] = Parse(row[0] ?? "") ?? 0;
        }
    }

    /// <summary>Follows a statement of a batch that has not ended, and so cannot be asked.</summary>
    public void Apply(SqlStatement statement)
    {
        var at = statement[1].Word is "local" or "session" ? 2 : 1;
        if (statement.Verb == "set" && Names.Contains(statement[at].Value)
            && ValueAt(statement, at) is { } ms)
        {
            _msByName[statement[at].Value] = ms;
        }
        for (at = 0; at < statement.Count; at++)
        {
            if (statement[at].Word == "set_config" && Names.Contains(statement[at + 2].Value)
                && statement[at + 4].Kind == SqlTokenKind.Text && Parse(statement[at + 4].Value) is { } given)
            {
                _msByName[statement[at + 2].Value] = given;
            }
        }
    }

    private static long? Parse(string text)
    {
        text = text.Trim();
        var number = text.TrimEnd("usminhd".ToCharArray());
        double? unitMs = text[number.Length..] switch
        {
            "us" => 0.001, "" or "ms" => 1, "s" => 1e3, "min" => 6e4, "h" => 3.6e6, "d" => 8.64e7, _ => null,
        };
        return double.TryParse(number, NumberStyles.Float, CultureInfo.InvariantCulture, out var count)
            && count * unitMs is >= 0 and <= int.MaxValue and var ms
                ? (long)Math.Round(ms)
                : null;
    }
}
