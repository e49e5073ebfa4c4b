using System;
using Testbed.Foundation;
using Testbed.Sim;

namespace Testbed.Tests.Engine.Node;

/// <summary>A disk that delays one request, so that a test can do something else at that point.</summary>
/// <param name="isMeant">Selects the requests that count.</param>
/// <param name="skip">How many of them pass first.</param>
internal sealed class HeldRequest(Predicate<DiskRequest> isMeant, int skip = 0) : IDiskFaults
{
    public const long HoldMs = 20_000;

    private int _count;

    public bool IsHit => _count > skip;

    public DiskFault Decide(in DiskRequest request) => isMeant(request) && _count++ == skip
        ? new DiskFault(ExtraTicks: HoldMs * Instant.TicksPerMs)
        : DiskFault.None;
}
