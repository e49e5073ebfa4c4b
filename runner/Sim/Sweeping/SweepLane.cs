using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Channels;
using System.Threading.Tasks;
using Testbed.Runner.Sim.Workers;

namespace Testbed.Runner.Sim.Sweeping;

/// <summary>One parallel job of a sweep. Runs queued seeds one at a time in its worker processes.</summary>
internal sealed class SweepLane(SweepSettings settings, SeedQueue seeds, ChannelWriter<SeedResult?> results)
{
    /// <summary>
    /// Runs until no seed is left. On cancellation, discards the seed in progress and returns.
    /// </summary>
    public async Task Run(CancellationToken stop)
    {
        var seats = settings.Programs.Select(program => new WorkerSeat(program, settings.Patience)).ToList();
        try
        {
            while (!stop.IsCancellationRequested && seeds.Take() is { } seed)
            {
                await results.WriteAsync(await Run(seed, seats, stop), stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The summary covers the seeds completed so far.
        }
        finally
        {
            seats.ForEach(static seat => seat.Dispose());
        }
    }

    private async Task<SeedResult> Run(ulong seed, List<WorkerSeat> seats, CancellationToken stop)
    {
        var plan = settings.Draw(seed);
        var answers = new List<WorkerAnswer>();
        foreach (var seat in seats)
        {
            answers.Add(await seat.Run(plan, stop));
        }
        return SeedResult.Of(plan, answers);
    }
}
