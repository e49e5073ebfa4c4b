using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Cuts a client's bytes into batches, and rewrites their SQL.</summary>
internal sealed class PostgresFramer(RealPostgres real) : IRequestFramer
{
    private readonly Dictionary<string, (SqlText Sql, int[] Types)> _parsed = [];
    private readonly TransactionWords _words = new();
    private readonly ByteQueue _bytes = new();
    private List<SqlStatement> _statements = [];
    private List<string> _prepared = [];
    private List<string> _values = [];
    private bool _hasLoggedIn;

    public BridgedRequest? Take(ByteQueue bytes)
    {
        if (!_hasLoggedIn)
        {
            return TakeHandshake(bytes);
        }
        while (PostgresMessage.Take(bytes) is { } message)
        {
            if (message.RequestType == FrontendCode.Terminate)
            {
                return new PostgresHandshake(PostgresHandshake.Terminate, message);
            }
            _bytes.Add(Read(message).Bytes);
            if (message.RequestType is FrontendCode.Query or FrontendCode.Sync
                or FrontendCode.CopyDone or FrontendCode.CopyFail)
            {
                return Finish(endsCopy: message.RequestType == FrontendCode.CopyDone);
            }
        }
        return null;
    }

    /// <summary>Completes "billing ..." if the run must not send one of the statements; else null.</summary>
    public static string? RefusalOf(IEnumerable<SqlStatement> statements, bool isShared) => statements
        .Select(one =>
            one.Refusal is { } words ? $"sent {words} to PostgreSQL, which the simulator cannot control."
            : isShared && one.ServerWidePart is "CREATE DATABASE" or "DROP DATABASE"
                ? $"sent {one.ServerWidePart} to PostgreSQL, which could change data that Testbed did not "
                    + $"create. {RealPostgres.SharedAdvice}"
            : null)
        .FirstOrDefault(static one => one is not null);

    /// <summary>Shows the values that tell rows apart. Times and documents do not.</summary>
    private static string? ValueOf(byte[]? value, int type) => (type, value?.Length) switch
    {
        (PostgresTypes.Short, sizeof(short)) => $"{BinaryPrimitives.ReadInt16BigEndian(value)}",
        (PostgresTypes.Int, sizeof(int)) => $"{BinaryPrimitives.ReadInt32BigEndian(value)}",
        (PostgresTypes.Long, sizeof(long)) => $"{BinaryPrimitives.ReadInt64BigEndian(value)}",
        (PostgresTypes.Uuid, 16) => $"{new Guid(value, bigEndian: true)}",
        (PostgresTypes.Text or PostgresTypes.Varchar, > 0) => Encoding.UTF8.GetString(value!),
        _ => null,
    };

    /// <summary>These messages have no type: <code>length int32 | code int32 | body</code></summary>
    private PostgresHandshake? TakeHandshake(ByteQueue bytes)
    {
        if (bytes.Count < sizeof(long) || BinaryPrimitives.ReadInt32BigEndian(bytes.Span) > bytes.Count)
        {
            return null;
        }
        var message =
            new PostgresMessage([0, .. bytes.Take(BinaryPrimitives.ReadInt32BigEndian(bytes.Span))]);
        var code = message.ReadInt();
        _hasLoggedIn = code is not (>= PostgresHandshake.Cancel and <= PostgresHandshake.Kerberos);
        Dictionary<string, string> settings = [];
        while (_hasLoggedIn && message.Rest.Length > 1)
        {
            settings[message.ReadText()] = message.ReadText();
        }
        return new PostgresHandshake(code, message)
        {
            Settings = settings,
            Refusal = settings.ContainsKey("replication")
                ? "began a replication from PostgreSQL, which the simulator cannot control. Poll a table in "
                    + "the test instead."
                : null,
        };
    }

    /// <summary>Returns the message for the real server.</summary>
    private PostgresMessage Read(PostgresMessage message)
    {
        switch (message.RequestType)
        {
            case FrontendCode.Query:
                var query = SqlText.Of(message.ReadText());
                _statements.AddRange(query.Statements);
                return PostgresMessage.Query(real.Translate(query));
            case FrontendCode.Parse:
                return ReadParse(message);
            case FrontendCode.Bind:
                ReadBind(message);
                return message;
            default:
                return message;
        }
    }

    /// <summary><code>name | SQL | count int16 | the type of each parameter, int32</code></summary>
    private PostgresMessage ReadParse(PostgresMessage message)
    {
        var name = message.ReadText();
        var sql = SqlText.Of(message.ReadText());
        var text = PostgresMessage.Text(real.Translate(sql));
        var rewritten =
            PostgresMessage.Of(FrontendCode.Parse, [.. PostgresMessage.Text(name), .. text, .. message.Rest]);
        _parsed[name] = (sql, [.. Enumerable.Range(0, message.ReadShort()).Select(_ => message.ReadInt())]);
        if (name is not "")
        {
            _prepared.Add(name);
        }
        return rewritten;
    }

    /// <summary><code>portal | name | count int16 | formats | count int16 | values | ...</code></summary>
    private void ReadBind(PostgresMessage message)
    {
        message.ReadText();
        if (!_parsed.TryGetValue(message.ReadText(), out var parsed))
        {
            return;
        }
        _statements.AddRange(parsed.Sql.Statements);
        message.Read(message.ReadShort() * sizeof(short));
        foreach (var type in parsed.Types.Take(message.ReadShort()))
        {
            if (ValueOf(message.ReadValue(), type) is { } value)
            {
                _values.Add(value);
            }
        }
    }

    private PostgresBatch Finish(bool endsCopy)
    {
        var batch = new PostgresBatch
        {
            Bytes = _bytes.TakeAll(),
            Statements = _statements,
            Prepared = _prepared,
            Access = endsCopy ? _words.OfCopyEnd() : _words.Of(_statements, _values),
            Refusal = RefusalOf(_statements, real.IsShared),
        };
        (_statements, _prepared, _values) = ([], [], []);
        return batch;
    }
}
