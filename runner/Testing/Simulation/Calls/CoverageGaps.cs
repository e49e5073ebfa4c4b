using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using Testbed.Sim.Faults;

namespace Testbed.Testing.Simulation;

/// <summary>Finds the calls that met no aimed fault, and the catch blocks that no run entered.</summary>
internal sealed class CoverageGaps
{
    private readonly HashSet<(ServiceCallKind Kind, string Target)> _called = [];
    private readonly HashSet<(ServiceCallKind Kind, string Target)> _hit = [];
    private readonly SortedSet<string> _readCollections = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _foundCollections = new(StringComparer.Ordinal);

    public HashSet<ICoveredProgram> Programs { get; } = [];

    /// <summary>The places that <see cref="CatchBlocks"/> gives.</summary>
    public HashSet<string> EnteredCatches { get; } = [];

    /// <summary>The superusers that have used a PostgreSQL with row-level security.</summary>
    public SortedSet<string> UsersAbovePolicies { get; } = new(StringComparer.Ordinal);

    /// <summary>Further lines, such as the settings that a connector ignores.</summary>
    public SortedSet<string> Notes { get; } = new(StringComparer.Ordinal);

    public SortedSet<string> Connectors { get; } = new(StringComparer.Ordinal);

    /// <summary>The connectors that have had a change to publish.</summary>
    public HashSet<string> FedConnectors { get; } = [];

    public void OnCall(ServiceCall call)
    {
        if (call is { MayFail: true, Kind: not ServiceCallKind.NextConsume })
        {
            _called.Add((call.Kind, call.Target));
        }
    }

    public void OnFault(ServiceCall call) => _hit.Add((call.Kind, call.Target));

    /// <summary>MongoDB takes a misspelled collection for an empty one.</summary>
    /// <param name="name">The name that the test has given, with or without its database.</param>
    /// <param name="existing">All collections, with their databases.</param>
    public void OnCollectionRead(string name, IEnumerable<string> existing)
    {
        _readCollections.Add(name);
        _foundCollections.UnionWith(existing);
    }

    /// <summary>Warns of the collections and the connectors whose names seem to be wrong.</summary>
    public IEnumerable<string> SuspectNames()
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
    }

    public void Add(CoverageGaps other)
    {
        _called.UnionWith(other._called);
        _hit.UnionWith(other._hit);
        Notes.UnionWith(other.Notes);
        _readCollections.UnionWith(other._readCollections);
        _foundCollections.UnionWith(other._foundCollections);
        Connectors.UnionWith(other.Connectors);
        FedConnectors.UnionWith(other.FedConnectors);
        Programs.UnionWith(other.Programs);
        EnteredCatches.UnionWith(other.EnteredCatches);
        UsersAbovePolicies.UnionWith(other.UsersAbovePolicies);
    }

    public IEnumerable<string> Lines()
    {
        var calls = _called.Except(_hit)
            .Select(static one => one.Kind switch
            {
                ServiceCallKind.ServerCommand => $"\"{one.Target}\"",
                ServiceCallKind.ServerCommit => $"the commit of \"{one.Target}\"",
                _ => $"{CallWords.Name(one.Kind)} {one.Target}".TrimEnd(),
            })
            .Order(StringComparer.Ordinal)
            .ToList();
        if (calls.Count > 0)
        {
            yield return $"Not shown: no fault was aimed at {CallWords.Some(calls)}.";
        }
        foreach (var user in UsersAbovePolicies)
        {
            yield return $"Not shown: row-level security for {user}, which is a superuser. To apply the "
                + "policies, create that role in the schema.";
        }
        var catches = Programs.SelectMany(static program => program.CatchPlaces).Except(EnteredCatches)
            .Select(static place => Path.GetFileName(place.Replace('\\', '/')))
            .ToList();
        if (catches.Count > 0)
        {
            yield return $"Not shown: no run entered the catch block at {CallWords.Some(catches)}.";
        }
    }
}

/// <summary>A compiled program. Its loads in different runs are equal.</summary>
internal interface ICoveredProgram
{
    /// <summary>The places of its own catch blocks. They are read for the summary of a pass.</summary>
    IEnumerable<string> CatchPlaces { get; }
}
