using System;
using System.Threading;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>
/// The vector clock of a fiber. It covers the accesses that have led to the fiber through a start, an await,
/// a timer or a signal. Locks give no order, because a hold can reverse them.
/// </summary>
/// <remarks>The clock only steers the search, so a missing order causes no false alarm.</remarks>
internal sealed class Causality(CausalChains chains)
{
    private static readonly AsyncLocal<CausalStamp?> Flow = new(static change =>
    {
        if (change.ThreadContextChanged)
        {
            Fiber.Current?.Causes?.Join(change.CurrentValue);
        }
    });

    private CausalStamp? _before;
    private CausalStamp? _stamp;    // null after a change

    /// <summary>The fiber's chain; -1 before its first access.</summary>
    public int Chain { get; private set; } = -1;

    /// <summary>The number of the fiber's last access among all of its process.</summary>
    public int Step { get; private set; }

    /// <summary>The fiber's past; null if that has no access.</summary>
    public CausalStamp? Stamp => Chain < 0 ? _before : _stamp ??= WithOwnStep();

    /// <summary>Lets the continuation of an await know what came before it.</summary>
    public static void BeforeAwait()
    {
        if (Fiber.Current?.Causes?.Stamp is { } stamp)
        {
            Flow.Value = stamp;
        }
    }

    public bool Follows(int chain, int step) =>
        chain == Chain || (_before is { Steps: var steps } && chain < steps.Length && steps[chain] >= step);

    public void Join(CausalStamp? other)
    {
        if (other is null || other == _before || other == _stamp || other.Process != chains.Identity)
        {
            return;
        }
        _stamp = null;
        if (_before is null)
        {
            _before = other;
            return;
        }
        var steps = CopyOfPast(other.Steps.Length);
        for (var chain = 0; chain < other.Steps.Length; chain++)
        {
            steps[chain] = Math.Max(steps[chain], other.Steps[chain]);
        }
        _before = new CausalStamp(chains.Identity, steps);
    }

    public void OnAccess(Fiber fiber)
    {
        Chain = Chain < 0 ? chains.Add(fiber) : Chain;
        Step = chains.NextStep();
        _stamp = null;
    }

    private CausalStamp WithOwnStep()
    {
        var steps = CopyOfPast(Chain + 1);
        steps[Chain] = Step;
        return new CausalStamp(chains.Identity, steps);
    }

    private int[] CopyOfPast(int lengthMin)
    {
        var steps = new int[Math.Max(_before?.Steps.Length ?? 0, lengthMin)];
        _before?.Steps.CopyTo(steps, 0);
        return steps;
    }
}

/// <summary>The last known step of each chain of one process.</summary>
internal sealed class CausalStamp(object process, int[] steps)
{
    public object Process => process;

    public int[] Steps => steps;
}
