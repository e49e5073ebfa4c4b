using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>Finds the calls that met no aimed fault, and the catch blocks that no run entered.</summary>
internal sealed class CoverageGaps
{
    private readonly HashSet<(ServiceCallKind Kind, string Target)> _called = [];
    private readonly HashSet<(ServiceCallKind Kind, string Target)> _hit = [];

    public HashSet<ICoveredProgram> Programs { get; } = [];

    /// <summary>The places that <see cref="Programs.CatchBlocks"/> gives.</summary>
    public HashSet<string> EnteredCatches { get; } = [];

    /// <summary>The superusers that have used a PostgreSQL with row-level security.</summary>
    public SortedSet<string> UsersAbovePolicies { get; } = new(StringComparer.Ordinal);

    public void OnCall(ServiceCall call)
    {
        if (call is { MayFail: true, Kind: not ServiceCallKind.NextConsume })
        {
            _called.Add((call.Kind, call.Target));
        }
    }

    public void OnFault(ServiceCall call) => _hit.Add((call.Kind, call.Target));

    public void Add(CoverageGaps other)
    {
        _called.UnionWith(other._called);
        _hit.UnionWith(other._hit);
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

    /// <summary>Its calls of Always and Sometimes, also for that summary.</summary>
    IEnumerable<Statement> Stated { get; }
}
