using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>A real session. The bridge logs in itself, so no nonce or key reaches a program.</summary>
internal sealed class PostgresLink : IDisposable
{
    private const int Version3 = 0x30000;

    private readonly RealLink _link;

    /// <param name="server">The server, with the user and the database.</param>
    /// <param name="settings">Names and values in turns. A later value wins.</param>
    /// <exception cref="PostgresRefusalException">The server has refused the login.</exception>
    public PostgresLink(ServerAddress server, params IEnumerable<string> settings)
    {
        _link = new RealLink(server.EndPoint);
        string[] words = [.. settings, "user", server.User, "database", server.Database, ""];
        byte[] body = [.. PostgresMessage.Int(Version3), .. words.SelectMany(PostgresMessage.Text)];
        _link.Send([.. PostgresMessage.Int(body.Length + sizeof(int)), .. body]);
        var login = new PostgresLogin(server.User, server.Password);
        for (var message = Need(); message.Type != BackendCode.Ready; message = Need())
        {
            switch (message.Type)
            {
                case BackendCode.Error:
                    _link.Dispose();
                    throw new PostgresRefusalException(message);
                case BackendCode.Authentication when login.Answer(message) is { } answer:
                    Send(answer);
                    break;
                case BackendCode.KeyData:
                    Pid = message.ReadInt();
                    break;
                case BackendCode.ParameterStatus:
                    Greeting.Add(message);
                    break;
                default:
                    break;
            }
        }
    }

    /// <summary>The real process id of the backend.</summary>
    public int Pid { get; }

    /// <summary>The settings that the server has reported at the login.</summary>
    public List<PostgresMessage> Greeting { get; } = [];

    /// <summary>The types of the columns of the last query.</summary>
    public IReadOnlyList<int> Types { get; private set; } = [];

    /// <summary>Gets the messages that arrive unasked during a query, such as notifications.</summary>
    public Action<PostgresMessage>? Unasked { get; set; }

    /// <summary>The state of the transaction after the last query.</summary>
    public BackendTransaction Status { get; private set; } = BackendTransaction.Idle;

    public bool IsClosed => _link.IsClosed;

    public void Send(PostgresMessage message) => _link.Send(message.Bytes);

    public void Send(byte[] bytes) => _link.Send(bytes);

    /// <summary>Returns null if nothing has arrived within this real time.</summary>
    public PostgresMessage? Next(int ms)
    {
        PostgresMessage? message;
        while ((message = PostgresMessage.Take(_link.Received)) is null && _link.Pump(ms))
        {
        }
        return message;
    }

    public PostgresMessage Need() => Next(RealLink.PatienceMs)
        ?? throw new IOException(IsClosed ? "PostgreSQL has closed a connection." : "PostgreSQL is silent.");

    /// <summary>Returns the rows of all statements as text.</summary>
    /// <exception cref="PostgresRefusalException">A statement has failed.</exception>
    public List<string?[]> Query(string sql)
    {
        var rows = TryQuery(sql, out var error);
        return error is null ? rows : throw new PostgresRefusalException(error);
    }

    /// <param name="sql">The statements.</param>
    /// <param name="error">The error that has ended them, if any.</param>
    /// <param name="input">The rows for a COPY FROM STDIN.</param>
    public List<string?[]> TryQuery(string sql, out PostgresMessage? error, string? input = null)
    {
        Send(PostgresMessage.Query(sql));
        List<string?[]> rows = [];
        error = null;
        var message = Need();
        for (; message.Type != BackendCode.Ready; message = Need())
        {
            switch (message.Type)
            {
                case BackendCode.RowDescription:
                    Types = TypesOf(message);
                    break;
                case BackendCode.DataRow:
                    rows.Add(RowOf(message));
                    break;
                case BackendCode.Error:
                    error = message;
                    break;
                case BackendCode.CopyIn when input is not null:
                    Send(PostgresMessage.Of(FrontendCode.CopyData, Encoding.UTF8.GetBytes(input)));
                    Send(PostgresMessage.Of(FrontendCode.CopyDone, []));
                    break;
                case BackendCode.CopyIn:
                    var advice = PostgresMessage.Text("give the rows with INSERT");
                    Send(PostgresMessage.Of(FrontendCode.CopyFail, advice));
                    break;
                case BackendCode.Notification or BackendCode.Notice:
                    Unasked?.Invoke(message);
                    break;
                default:
                    break;
            }
        }
        Status = message.Status;
        return rows;
    }

    /// <summary>
    /// Returns when the backend has closed its socket, which it does after freeing its locks.
    /// </summary>
    public void Dispose()
    {
        Send(PostgresMessage.Of(FrontendCode.Terminate, []));
        while (Next(RealLink.PatienceMs) is not null)
        {
        }
        _link.Dispose();
    }

    /// <summary>
    /// <code>count int16 | for each: name | table int32 | column int16 | type int32 | 8 further bytes</code>
    /// </summary>
    private static int[] TypesOf(PostgresMessage description)
    {
        var types = new int[description.ReadShort()];
        for (var index = 0; index < types.Length; index++)
        {
            description.ReadText();
            description.Read(sizeof(int) + sizeof(short));
            types[index] = description.ReadInt();
            description.Read(sizeof(long));
        }
        return types;
    }

    private static string?[] RowOf(PostgresMessage row)
    {
        var values = new string?[row.ReadShort()];
        for (var index = 0; index < values.Length; index++)
        {
            values[index] = row.ReadValue() is { } bytes ? Encoding.UTF8.GetString(bytes) : null;
        }
        return values;
    }
}

/// <summary>The real server has answered a login or a query of the bridge with an error.</summary>
internal sealed class PostgresRefusalException(PostgresMessage error)
    : IOException($"{error.SqlState}: {error.Field(NoticeField.Message)}")
{
    public PostgresMessage Error => error;
}
