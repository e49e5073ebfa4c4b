using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// The schema that a test gives: plain SQL, the output of pg_dump, or the init script of a container. Runs
/// each statement by itself, as psql does.
/// </summary>
internal sealed class SchemaScript
{
    private const string UndefinedObject = "42704";
    private const string EndOfRows = "\n\\.";

    private readonly List<Step> _steps = [];
    private readonly List<string> _databases = [];
    private string? _connected;    // the database of the last \connect
    private int _at;

    /// <exception cref="InvalidOperationException">The script has a command that only psql knows.</exception>
    public SchemaScript(string text)
    {
        Text = text.TrimStart('\uFEFF');
        while (SqlTokenizer.Statements(SqlTokenizer.From(Text, _at)).FirstOrDefault() is { } tokens)
        {
            _at = tokens[0].Start;
            if (tokens[0].Word == "\\")
            {
                ReadCommand();
            }
            else
            {
                ReadStatement(new SqlStatement(tokens));
            }
        }
    }

    public static SchemaScript Empty { get; } = new("");

    public string Text { get; }

    /// <summary>The databases that the script creates or connects to, in that order.</summary>
    public IReadOnlyList<string> Databases => _databases;

    /// <summary>True if the script names one database, and does all but its roles there.</summary>
    public bool FillsOnlyItsDatabase => _databases is [_]
        && _steps.Exists(static step => step.Database is not null)
        && _steps.TrueForAll(
            static step => step.Database is not null || step.Sql.Statements[0].ServerWidePart is not null);

    public IEnumerable<SqlStatement> Statements => _steps.SelectMany(static step => step.Sql.Statements);

    /// <summary>Runs the whole script in one database.</summary>
    public void Run(RealPostgres real, PostgresLink link) => Run(real, link, _steps);

    /// <summary>Runs each statement in the database to which the script has connected before it.</summary>
    /// <param name="real">The server.</param>
    /// <param name="connect">Opens a session. Gets null for the statements before any \connect.</param>
    public void RunInEach(RealPostgres real, Func<string?, PostgresLink> connect)
    {
        for (var done = 0; done < _steps.Count;)
        {
            var database = _steps[done].Database;
            var steps = _steps.Skip(done).TakeWhile(step => step.Database == database).ToList();
            using var link = connect(database);
            Run(real, link, steps);
            done += steps.Count;
        }
    }

    private void Run(RealPostgres real, PostgresLink link, List<Step> steps)
    {
        link.Query("set seed = 0");
        foreach (var (start, sql, rows, _) in steps)
        {
            link.TryQuery(real.Prepare(sql), out var error, rows);

            // A dump names owners and grantees that it does not create. The programs need no grants.
            var lacksRole = error?.SqlState == UndefinedObject
                && error.Field(NoticeField.Message)!.Split(' ')[0] == "role"
                && link.Status == BackendTransaction.Idle
                && (sql.Statements[0].Verb is "alter" or "grant" or "revoke"
                    || sql.Statements[0][1].Word == "policy");
            if (error is not null && !lacksRole)
            {
                throw new InvalidOperationException(
                    $"PostgreSQL has refused the statement in {LineOf(start)}. {real.Explain(error)}");
            }
        }
        if (link.Status != BackendTransaction.Idle)
        {
            throw new InvalidOperationException("The schema begins a transaction that it does not commit.");
        }
    }

    private string LineOf(int index) => $"line {Text.AsSpan(0, index).Count('\n') + 1} of the schema";

    private int EndOfLine(int index) => Text.IndexOf('\n', index) is >= 0 and var end ? end : Text.Length;

    private void ReadCommand()
    {
        var line = Text[_at..EndOfLine(_at)].Trim();
        switch (line.TrimEnd(';').Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            case [@"\restrict" or @"\unrestrict" or @"\echo", ..] or [@"\set", "ON_ERROR_STOP", ..]:
                break;
            case [@"\c" or @"\connect", var name]:
                _connected = name.Trim('"');
                AddDatabase(_connected);
                break;
            default:
                throw new InvalidOperationException(
                    $"Only psql knows the command \"{CallWords.Short(line)}\" in {LineOf(_at)}. Replace "
                        + "it by SQL.");
        }
        _at = EndOfLine(_at);
    }

    private void ReadStatement(SqlStatement statement)
    {
        var (start, end) = (_at, statement[statement.Count - 1].End);
        _at = end;
        if (statement.Verb == "drop" && statement[1].Word == "database")
        {
            return;    // each run begins with an empty server
        }
        if (statement.Verb == "create" && statement[1].Word == "database")
        {
            var name = statement[2].Value;
            AddDatabase(name);
            var options = Enumerable.Range(0, statement.Count).Skip(3).Select(at => statement[at])
                .Where(static one => one.IsName);
            if (options.SkipWhile(static one => one.Word != "owner").ElementAtOrDefault(1).Value is { } owner)
            {
                var sql = $"alter database {SqlRewriter.Name(name)} owner to {SqlRewriter.Name(owner)}";
                _steps.Add(new Step(start, SqlText.Of(sql), null, _connected));
            }
            return;
        }
        var hasRows = statement.Verb == "copy" && statement.Mentions("stdin");
        _steps.Add(new Step(start, SqlText.Of(Text[start..end]), hasRows ? ReadRows() : null, _connected));
    }

    /// <summary>The rows of a COPY begin in the next line, and end before a line with "\.".</summary>
    private string ReadRows()
    {
        var start = EndOfLine(_at);
        var end = Text.IndexOf(EndOfRows, start, StringComparison.Ordinal);
        if (end < 0)
        {
            throw new InvalidOperationException($"The rows of the COPY in {LineOf(_at)} do not end with \\.");
        }
        _at = end + EndOfRows.Length;
        return Text[(start + 1)..(end + 1)];
    }

    private void AddDatabase(string name)
    {
        if (!_databases.Contains(name))
        {
            _databases.Add(name);
        }
    }

    private sealed record Step(int Start, SqlText Sql, string? Rows, string? Database);
}
