using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Json;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>Finds the names of collections, captured tables and members that matched nothing.</summary>
internal sealed class SuspectNames
{
    private readonly SortedSet<string> _readCollections = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _foundCollections = new(StringComparer.Ordinal);

    public SortedSet<string> Connectors { get; } = new(StringComparer.Ordinal);

    /// <summary>The connectors that have had a change to publish.</summary>
    public HashSet<string> FedConnectors { get; } = [];

    public ReadMembers Members { get; } = new();

    /// <summary>MongoDB takes a misspelled collection for an empty one.</summary>
    /// <param name="name">The name that the test has given, with or without its database.</param>
    /// <param name="existing">All collections, with their databases.</param>
    public void OnCollectionRead(string name, IEnumerable<string> existing)
    {
        _readCollections.Add(name);
        _foundCollections.UnionWith(existing);
    }

    public IEnumerable<string> Warnings()
    {
        var found = _foundCollections.Concat(_foundCollections.Select(static one => one.Split('.', 2)[1]));
        foreach (var name in _readCollections.Except(found))
        {
            yield return $"The test read the collection {name}, which did not exist. MongoDB had "
                + $"{CallWords.Some(_foundCollections.DefaultIfEmpty("none"))}.";
        }
        foreach (var name in Connectors.Except(FedConnectors))
        {
            yield return $"{name} captured no change. Check database.dbname, and that table.include.list has "
                + "whole names such as public.outbox.";
        }
        foreach (var warning in Members.Warnings())
        {
            yield return warning;
        }
    }

    public void Add(SuspectNames other)
    {
        _readCollections.UnionWith(other._readCollections);
        _foundCollections.UnionWith(other._foundCollections);
        Members.Add(other.Members);
        Connectors.UnionWith(other.Connectors);
        FedConnectors.UnionWith(other.FedConnectors);
    }
}
