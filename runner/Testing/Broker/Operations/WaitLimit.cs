using System;
using Testbed.Foundation;

namespace Testbed.Testing;

/// <summary>The timeout of a wait. A look at a frozen broker can outlast it.</summary>
internal sealed class WaitLimit(IShard shard, TimeSpan timeout)
{
    private readonly Instant _began = shard.Now;

    public bool IsOver => Elapsed >= timeout;

    private TimeSpan Elapsed => TimeSpan.FromMilliseconds(shard.Now.MsSince(_began));

    public TestClusterException Failure(string lack)
    {
        var seconds = Math.Max(timeout.TotalSeconds, Math.Floor(Elapsed.TotalSeconds));
        return new($"After {seconds} s, {lack}{(lack.EndsWith('?') ? "" : ".")}");
    }
}
