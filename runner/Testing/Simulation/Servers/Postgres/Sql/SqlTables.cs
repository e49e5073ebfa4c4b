using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Finds the tables that a statement reads and writes. They only aim faults and word the story, so a table
/// that is missed changes no result.
/// </summary>
internal sealed class SqlTables
{
    private const string Catalogs = "pg_*|information_schema";

    /// <summary>A call of another function may write, so it counts as a write.</summary>
    private const string PureFunctions = "pg_*|current_*|to_*|txid_*|*_timestamp|version|now|exists|count"
        + "|coalesce|extract|nextval|currval|lastval|set_config|random|gen_random_uuid|has_*|not|case|array"
        + "|cast";

    private readonly SqlStatement _statement;

    public SqlTables(SqlStatement statement)
    {
        _statement = statement;
        if (statement.Verb is "select" or "with" or "insert" or "update" or "delete" or "merge" or "truncate"
            or "copy" or "call" or "(")
        {
            Scan();
        }
    }

    public List<string> Reads { get; } = [];

    public List<SqlWrite> Writes { get; } = [];

    /// <summary>The literals that follow an equals sign.</summary>
    public List<string> Keys { get; } = [];

    private void Scan()
    {
        HashSet<string> queries = [];    // the names that WITH defines
        Stack<string> calls = [];        // the word before each open parenthesis
        for (var at = 0; at < _statement.Count; at++)
        {
            var (previous, token, next) = (_statement[at - 1], _statement[at], _statement[at + 1]);
            switch (previous.Word, token.Word)
            {
                case (_, "("):
                    calls.Push(previous.Word);
                    break;
                case (_, ")"):
                    calls.TryPop(out _);
                    break;
                case (_, "as") when next.Word is "(" or "materialized" or "not":
                    queries.Add(previous.Value);
                    break;
                case ("insert" or "merge", "into") or ("delete", "from"):
                    AddWrite($"{previous.Word} {token.Word}", at + 1);
                    break;
                case (not ("for" or "do" or "key" or "then"), "update") or ("", "truncate"):
                    AddWrite(token.Word, next.Word == "table" ? at + 2 : at + 1);
                    break;
                case ("", "copy") when at == 0 && _statement.Mentions("stdin"):
                    AddWrite("insert into", at + 1);
                    break;
                case ("", "call" or "select") when at == 0:
                    AddCall(at + 1);
                    break;
                case (not "distinct", "from" or "join")
                    when calls.FirstOrDefault() is not ("extract" or "substring" or "trim" or "overlay"):
                    AddRead(at + 1, queries);
                    break;
                case ("=", _) when token.Kind is SqlTokenKind.Text or SqlTokenKind.Number:
                    Keys.Add(token.Value);
                    break;
                default:
                    break;
            }
        }
    }

    /// <summary>Returns the name without its schema, and the index after it; null for a catalog.</summary>
    private (string Name, int End)? NameAt(int at)
    {
        at += _statement[at].Word is "only" or "lateral" ? 1 : 0;
        var first = _statement[at];
        while (_statement[at + 1].Word == ".")
        {
            at += 2;
        }
        var isCatalog = Wildcards.Match(Catalogs, first.Value) && !first.Value.Contains("advisory");
        return first.IsName && !isCatalog ? (_statement[at].Value, at + 1) : null;
    }

    private void AddWrite(string verb, int at)
    {
        if (NameAt(at) is { } table)
        {
            Writes.Add(new SqlWrite(verb, table.Name));
        }
    }

    private void AddRead(int at, HashSet<string> queries)
    {
        if (NameAt(at) is { } table && !queries.Contains(table.Name)
            && table.Name is not ("stdin" or "unnest" or "generate_series") && !Reads.Contains(table.Name))
        {
            Reads.Add(table.Name);
        }
    }

    private void AddCall(int at)
    {
        if (NameAt(at) is not { } function || _statement[function.End].Word != "(")
        {
            return;
        }
        if (function.Name.Contains("advisory"))
        {
            Reads.Add(function.Name);
        }
        else if (!Wildcards.Match(PureFunctions, function.Name) && !_statement.Mentions("from"))
        {
            Writes.Add(new SqlWrite("call", function.Name));
        }
    }
}

/// <summary>A change of a table, or a call of a function that may change one.</summary>
/// <param name="Verb">"insert into", "merge into", "delete from", "update", "truncate" or "call".</param>
/// <param name="Table">The table or the function.</param>
internal sealed record SqlWrite(string Verb, string Table)
{
    /// <summary>Completes "billing ...".</summary>
    public string AsPast => Verb.Split(' ', 2) switch
    {
        [var verb, var rest] => $"{verb.TrimEnd('e')}ed {rest} {Table}",
        _ => $"{Verb.TrimEnd('e')}ed {Table}",
    };

    /// <summary>Completes "its ...".</summary>
    public string AsNoun => Verb.Contains(' ') ? $"{this}" : $"{Verb} of {Table}";

    public override string ToString() => $"{Verb} {Table}";
}
