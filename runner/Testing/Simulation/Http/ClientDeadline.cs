using System;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;

namespace Testbed.Testing.Simulation.Http;

/// <summary>The time limit of one request, from its start to the end of its response.</summary>
internal sealed class ClientDeadline(TimeProvider time, TimeSpan timeout, CancellationToken cancellation)
{
    public static readonly HttpRequestOptionsKey<ClientDeadline> Key = new("Testbed.Deadline");

    private readonly long _start = time.GetTimestamp();

    public CancellationToken Token => cancellation;

    public async Task<T> Limit<T>(Func<CancellationToken, Task<T>> step)
    {
        var left = TimeSpan.FromTicks(Math.Max((timeout - time.GetElapsedTime(_start)).Ticks, 0));
        using var timer = new CancellationTokenSource(timeout < TimeSpan.Zero ? timeout : left, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timer.Token);
        try
        {
            return await step(either.Token);
        }
        catch (Exception error) when (error is OperationCanceledException or HttpRequestException
            && timer.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            throw HttpFailures.Timeout(timeout, error);
        }
    }
}
