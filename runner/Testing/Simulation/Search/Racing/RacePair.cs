using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Simulation.Accesses;
using Testbed.Testing.Simulation.Races;
using Testbed.Testing.Simulation.Scenarios;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Search;

/// <summary>
/// Two accesses that may race, the runs that have shown them, and the tries to reverse them.
/// </summary>
internal sealed class RacePair(SitePair sites, PairExample first)
{
    private const int VainTriesMax = 3;
    private const int TriesMax = 7;
    private const int ExamplesMax = 4;

    private List<PairExample> _unused = [first];    // the most promising first
    private bool _wasUndisturbed = first.Sighting.Faults == 0;
    private int _runCount = 1;    // of the runs that have shown the pair

    public SitePair Sites => sites;

    public AccessSite Held => sites.Held;

    public AccessSite Rival => sites.Rival;

    /// <inheritdoc cref="PairSighting.IsSuspect"/>
    public bool IsSuspect { get; private set; } = first.Sighting.IsSuspect;

    public PairExample Latest { get; private set; } = first;

    /// <summary>True if the accesses have come so close that a short hold reverses them.</summary>
    public bool IsClose { get; private set; } = first.Sighting.GapMs <= PendingTimers.SliceMs;

    /// <summary>True if most runs have shown the pair, so that a new seed is likely to show it too.</summary>
    public bool IsCommon => _runCount > 1 && 2 * _runCount > Latest.RunNumber;

    /// <summary>True if the pair seems to need no fault.</summary>
    public bool IsEveryday => _wasUndisturbed || (IsCommon && (TryCount < 2 || WasMet));

    /// <summary>The runs that were meant to reverse the pair, or have done so.</summary>
    public int TryCount { get; set; }

    /// <summary>True once a thread has waited for the rival.</summary>
    public bool WasHeld { get; set; }

    /// <summary>True once a hold has reversed the order.</summary>
    public bool WasMet { get; set; }

    public bool HasNewExample => _unused.Count > 0;

    /// <summary>True if a further run would only repeat earlier ones.</summary>
    public bool IsExhausted => (TryCount > 1 && !HasNewExample && !IsEveryday)
        || TryCount >= (WasMet ? TriesMax : VainTriesMax) * (IsSuspect ? 2 : 1);

    /// <summary>Says how soon the pair should get a run, relative to others.</summary>
    public double Interest => (IsSuspect ? 6 : 1) * (Held.IsOwn ? 4 : 1) * (Held.Writes ? 3 : 1)
        * (IsEveryday ? 1 : 0.4) / Math.Pow(1 + TryCount, WasMet ? 1 : 2);

    public void Add(PairExample example)
    {
        _runCount++;
        Latest = example;
        _unused = [.. _unused.Prepend(example).OrderBy(CostOf).Take(ExamplesMax)];
        _wasUndisturbed |= example.Sighting.Faults == 0;
        IsClose |= example.Sighting is { GapMs: <= PendingTimers.SliceMs, Faults: 0 };
        IsSuspect |= example.Sighting.IsSuspect;
    }

    /// <summary>Returns the best occurrence that no run has returned to, or else the latest.</summary>
    public PairExample TakeExample()
    {
        var example = _unused.FirstOrDefault(Latest);
        _unused.Remove(example);
        return example;
    }

    /// <summary>Whether holds for the two pairs would stop each other's rivals.</summary>
    public bool Hinders(RacePair other) =>
        Held == other.Held || Rival == other.Rival || Held == other.Rival || Rival == other.Held;

    public override string ToString() => $"{Held.Place} with {Rival.Place}";

    /// <summary>Timers limit a long hold, and faults make a run slow and its story long.</summary>
    private static long CostOf(PairExample example) =>
        (example.Sighting.GapMs + PendingTimers.SliceMs) * (1 + example.Sighting.Faults);
}

/// <summary>A run, all its pairs, and the occurrence of one of them.</summary>
internal sealed record PairExample(ScenarioCase Case, int RunNumber, SeenPairs Seen, PairSighting Sighting);
