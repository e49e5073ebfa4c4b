using System.Collections.Generic;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>
/// Keeps the vector clocks of a process short. Fibers that have followed each other form a chain, and share
/// one entry.
/// </summary>
internal sealed class CausalChains
{
    private const int ChainsMax = 128;

    private readonly List<Fiber> _newest = [];    // by chain
    private int _step;
    private int _reusedCount;

    /// <summary>Stands for the process in stamps, which must not keep a run in memory.</summary>
    public object Identity { get; } = new();

    /// <summary>An idle pool thread refers to its last fiber, which must not keep the others alive.</summary>
    public void Clear() => _newest.Clear();

    public int NextStep() => ++_step;

    /// <summary>Returns the chain of a fiber that makes its first access.</summary>
    public int Add(Fiber fiber)
    {
        var chain = _newest.FindIndex(
            one => one.HasEnded && fiber.Causes!.Follows(one.Causes!.Chain, one.Causes.Step));
        if (chain < 0 && _newest.Count < ChainsMax)
        {
            _newest.Add(fiber);
            return _newest.Count - 1;
        }
        for (var tries = 0; chain < 0 || (!_newest[chain].HasEnded && tries < ChainsMax); tries++)
        {
            chain = _reusedCount++ % ChainsMax;
        }
        _newest[chain] = fiber;
        return chain;
    }
}
