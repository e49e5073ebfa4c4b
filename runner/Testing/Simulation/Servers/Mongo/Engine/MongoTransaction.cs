using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>An open transaction. It belongs to a logical session, and so outlives connections.</summary>
internal sealed class MongoTransaction(BsonFields session, long number)
{
    /// <inheritdoc cref="MongoCommand.Session"/>
    public string Session { get; } = $"{session["id"]}";

    public long Number => number;

    public required ProcessHost Client { get; init; }

    public Instant BeganAt { get; init; }

    /// <summary>The database of its first command.</summary>
    public string Database { get; init; } = "";

    /// <summary>The fields of the Stable API, which all its commands must repeat.</summary>
    public List<(string Name, object? Value)> ApiFields { get; init; } = [];

    /// <summary>The collections whose schema cannot change before its end.</summary>
    public HashSet<MongoPlace> Used { get; } = [];

    public HashSet<MongoPlace> Written { get; } = [];

    /// <summary>How often other commands have failed or waited on the collections that it uses.</summary>
    public int ConflictCount { get; set; }

    /// <summary>Makes the command a part of this transaction, and returns it.</summary>
    public BsonFields Join(BsonFields command)
    {
        command["lsid"] = session;
        command["txnNumber"] = number;
        command["autocommit"] = false;
        command.Items.AddRange(ApiFields);
        return command;
    }
}
