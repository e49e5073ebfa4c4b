using System.Collections.Generic;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>One committed change, or one row of a snapshot. Its values are PostgreSQL's text.</summary>
internal sealed record RowChange(RowOperation Operation, TableShape Table, ChangePlace Place)
{
    /// <summary>The columns that the table's replica identity keeps, if the log has them.</summary>
    public IReadOnlyList<DecodedValue>? Old { get; init; }

    public IReadOnlyList<DecodedValue>? New { get; init; }

    /// <summary>The place in a snapshot, such as "first"; null for a change.</summary>
    public string? SnapshotMark { get; init; }

    public override string ToString() => Operation switch
    {
        RowOperation.Read => $"a row of {Table.Name}",
        RowOperation.Insert => $"an insert into {Table.Name}",
        RowOperation.Update => $"an update of {Table.Name}",
        RowOperation.Delete => $"a delete from {Table.Name}",
        _ => $"a truncation of {Table.Name}",
    };
}

/// <summary>The values are the letters of Debezium's field "op".</summary>
internal enum RowOperation
{
    Read = 'r',
    Insert = 'c',
    Update = 'u',
    Delete = 'd',
    Truncate = 't',
}

/// <summary>The virtual position of a change, and the time of its commit.</summary>
internal sealed record ChangePlace(long Lsn, long? LastCommitLsn, long TransactionId, long AtMicroseconds);

/// <summary>One column of a changed row.</summary>
internal sealed record DecodedValue(string Column, string Type, string? Text)
{
    /// <summary>True for an unchanged value in TOAST storage, which the log does not have.</summary>
    public bool IsOmitted { get; init; }
}
