using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text;
using Testbed.Foundation;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Servers;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>
/// Reads the commits of one database from a temporary replication slot, at their virtual time. The slot ends
/// with its session. It uses test_decoding, because pgoutput needs a publication, which programs would see.
/// </summary>
internal sealed class ChangeSlot : IWalReader
{
    private const string MessagePrefix = "testbed";

    private const string StateSql = "select pg_current_wal_insert_lsn() - '0/0', pg_current_snapshot(), "
        + "pg_current_wal_flush_lsn() < pg_current_wal_insert_lsn()";

    private static readonly string[] Settings =
    [
        "search_path", "pg_catalog", "datestyle", "iso", "timezone", "UTC", "intervalstyle", "iso_8601",
        "bytea_output", "hex", "extra_float_digits", "1", "lc_monetary", "C", "client_encoding", "UTF8",
        "synchronous_commit", "local", "statement_timeout", "0", "default_transaction_read_only", "off",
        "default_transaction_isolation", "read committed",
    ];

    private readonly VirtualLsns _lsns = new();
    private readonly HashSet<(string, string)> _identified = [];    // the tables with a replica identity
    private readonly string _realName;
    private readonly string _slot;
    private PostgresLink? _link;
    private ColumnTypes? _types;
    private string? _snapshot;    // changes whenever a transaction with writes ends
    private long? _lastCommitLsn;

    private ChangeSlot(PostgresServer server, string database)
    {
        (Server, Database, _realName) = (server, database, server.Databases.Pin(database).RealName);
        _slot = $"testbed_slot_{StableHash.Of(_realName):x16}";
    }

    public PostgresServer Server { get; }

    public string Database { get; }

    public List<IChangeTaker> Takers { get; } = [];

    private PostgresLink Link => _link!;

    /// <summary>Call outside the fiber. One real slot serves all connectors of a database.</summary>
    public static ChangeSlot Of(PostgresServer server, string database)
    {
        if (server.Readers.OfType<ChangeSlot>().FirstOrDefault(one => one.Database == database) is { } known)
        {
            return known;
        }
        var slot = new ChangeSlot(server, database);
        try
        {
            slot.Open();
        }
        catch (IOException error)
        {
            throw new InvalidOperationException(error.Message, error);
        }
        server.Readers.Add(slot);
        return slot;
    }

    public void Read()
    {
        if (_link is null)
        {
            if (Server.Real.IdOf(_realName) is null)
            {
                return;
            }
            Open();
        }
        var state = Link.Query(StateSql)[0];
        _lsns.OnStep(long.Parse(state[0]!, CultureInfo.InvariantCulture));
        if (state[1] == _snapshot)
        {
            return;
        }
        if (state[2] == "t")
        {
            // Decoding stops at the flushed position, and a commit without synchronous_commit is above it.
            Link.Query($"select pg_logical_emit_message(true, '{MessagePrefix}', '')");
            state = Link.Query(StateSql)[0];
        }
        _snapshot = state[1];
        Decode(Link.Query($"select lsn - '0/0', data from pg_logical_slot_get_binary_changes('{_slot}', "
            + "null, null, 'include-xids', 'off', 'skip-empty-xacts', 'on')"));
    }

    public void Notify() => Takers.ForEach(static one => one.Wake());

    /// <summary>Returns the committed rows, or null while a program has locked one of the tables.</summary>
    public List<RowChange>? TryReadRows(TableFilter filter)
    {
        if (_link is null)
        {
            return null;
        }
        var place =
            new ChangePlace(_lsns.End, null, _lsns.NewTransactionId(_lsns.End), Server.NowMicroseconds);
        var names = Link.Query("select schemaname, tablename from pg_tables order by 1, 2")
            .Select(static row => (Schema: row[0]!, Name: row[1]!));
        List<RowChange> rows = [];
        foreach (var (schema, name) in filter.ForSnapshot(names))
        {
            var texts = Link.TryQuery($"table {TableShape.SqlName(schema, name)}", out var error);
            if (error is not null)
            {
                var isLocked = error.SqlState == PostgresError.LockTimeout.Code;
                return isLocked ? null : throw new PostgresRefusalException(error);
            }
            var table = TableShape.Read(Link, _types!, schema, name);
            rows.AddRange(texts.Select(row => new RowChange(RowOperation.Read, table, place)
            {
                New = [.. table.Columns.Zip(row, static (one, text) => new DecodedValue(one.Name, "", text))],
            }));
        }
        return rows;
    }

    /// <summary>Call outside the fiber.</summary>
    public bool HasPublication(string name) => _link is not null
        && Link.Query($"select from pg_publication where pubname = {SqlRewriter.Literal(name)}") is not [];

    public void Dispose()
    {
        _link?.Dispose();
        _link = null;
    }

    /// <summary>A new slot waits for all open transactions. Those of other users end in real time.</summary>
    private void Open()
    {
        var waitsForOthers = Server.Real.IsShared
            && Server.LoggedIn.All(static one => one.Backend!.Status == BackendTransaction.Idle);
        _link = Server.Real.ConnectSuperuser(_realName, [.. Settings, "lock_timeout", "200ms"]);
        _types = new ColumnTypes(_link);
        _link.TryQuery(
            (waitsForOthers ? "set local lock_timeout = '60s';" : "")
                + $"select pg_create_logical_replication_slot('{_slot}', 'test_decoding', true)",
            out var error);
        if (error is null)
        {
            return;
        }
        Dispose();
        var advice = error.SqlState switch
        {
            "55P03" => "A transaction is open on the server. Call CaptureChanges before time passes.",
            "58P01" => "Install PostgreSQL's plugin test_decoding, as with the package postgresql-contrib.",
            _ => "Start the server with \"-c wal_level=logical\" and with room in max_replication_slots, or "
                + $"unset {PostgresLauncher.Variable} to get a private server.",
        };
        throw new IOException(
            $"CaptureChanges cannot create a replication slot. {Server.Real.Explain(error)}. {advice}");
    }

    private void Decode(List<string?[]> rows)
    {
        Dictionary<(string, string), TableShape> tables = [];
        long? transaction = null;
        foreach (var row in rows)
        {
            var real = long.Parse(row[0]!, CultureInfo.InvariantCulture);
            var text = Encoding.UTF8.GetString(Convert.FromHexString(row[1].AsSpan(2)));
            if (text.StartsWith(DecodedLine.Start, StringComparison.Ordinal))
            {
                var lsn = _lsns.Of(real);
                transaction ??= _lsns.NewTransactionId(lsn);
                var place = new ChangePlace(lsn, _lastCommitLsn, transaction.Value, Server.ClockMicroseconds);
                Pass(new DecodedLine(text), place, tables);
            }
            else if (text == "COMMIT" && transaction is not null)
            {
                // The position of a commit is the end of its record.
                (_lastCommitLsn, transaction) = (_lsns.Of(real - 1), null);
            }
            else if (text.Split(' ', ',') is ["message:", _, _, _, not MessagePrefix and var prefix, ..])
            {
                Takers.ForEach(one => one.OnMessage(prefix));
            }
        }
        Invariant.Assert(transaction is null);
    }

    private void Pass(DecodedLine line, ChangePlace place, Dictionary<(string, string), TableShape> tables)
    {
        foreach (var (schema, name) in line.Tables)
        {
            if (line.Operation is RowOperation.Update or RowOperation.Delete && LacksIdentity(schema, name))
            {
                var shape = TableShape.Read(Link, _types!, schema, name);
                Takers.ForEach(one => one.OnMissingIdentity(new RowChange(line.Operation, shape, place)));
            }
            foreach (var taker in Takers.Where(one => one.Tables.Has(schema, name)))
            {
                var table = tables[(schema, name)] =
                    tables.GetValueOrDefault((schema, name)) ?? TableShape.Read(Link, _types!, schema, name);
                table = line.New is null ? table : table.For(line.New, _types!);
                taker.Take(new RowChange(line.Operation, table, place) { Old = line.Old, New = line.New });
            }
        }
    }

    /// <summary>A table is asked about until it has an identity, because that saves most queries.</summary>
    private bool LacksIdentity(string schema, string name)
    {
        if (_identified.Contains((schema, name)) || !Takers.Exists(static one => one.HasPublication))
        {
            return false;
        }
        if (TableShape.LacksReplicaIdentity(Link, schema, name))
        {
            return true;
        }
        _identified.Add((schema, name));
        return false;
    }
}

/// <summary>A connector, as its <see cref="ChangeSlot"/> sees it.</summary>
internal interface IChangeTaker
{
    TableFilter Tables { get; }

    bool HasPublication { get; }

    /// <summary>Called for each change of those tables, in the order of the commits.</summary>
    void Take(RowChange change);

    /// <summary>Called for each update or delete of any table that has no replica identity.</summary>
    void OnMissingIdentity(RowChange change);

    /// <summary>Called for each result of pg_logical_emit_message.</summary>
    void OnMessage(string prefix);

    /// <summary>Called on the simulator's thread when there may be news.</summary>
    void Wake();
}
