using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Testing.Simulation.Runs;

namespace Testbed.Testing.Simulation.Hazards;

/// <summary>Stops, starts and awaits the services for a hazard. Use it on a fiber of the test.</summary>
internal sealed class ServiceSteps(HazardScene scene)
{
    private const long CheckMs = 500;
    private const long QuietMsMin = 6_000;    // above the default interval of automatic commits
    private const long PatienceMs = 180_000;

    private ScenarioRun Run => scene.Run;

    /// <summary>Kills all services, and keeps them down until <see cref="Start"/>.</summary>
    public void Stop() => BetweenTurns(Run.HoldServicesDown);

    public void Start() => BetweenTurns(Run.ReleaseServices);

    /// <summary>Gives up the hazard unless the services handle the stored inputs of its topic.</summary>
    public void FinishInputs()
    {
        if (!WaitUntilDone() || HasUnreadInputs(Run, scene.Topic))
        {
            scene.Gap = "the services did not finish the first inputs before the others";
        }
    }

    /// <summary>Waits until the services show no sign of work. Returns false if they stay busy.</summary>
    public bool WaitUntilDone()
    {
        var quietMs = Math.Max(QuietMsMin, (long)(Run.QuietFor?.TotalMilliseconds ?? 0));
        var (busyAt, limit) = (Run.World.Now, Run.World.Now.PlusMs(PatienceMs + quietMs));
        while (Run.World.Now < limit && Run.World.Now.MsSince(busyAt) < quietMs)
        {
            scene.Sleep(CheckMs);
            busyAt = IsBusy()
                ? Run.World.Now
                : Instant.Max(busyAt, Instant.Max(Run.Cluster.ActiveAt, Run.Work.ActiveAt));
        }
        return Run.World.Now < limit;
    }

    public static bool HasUnreadInputs(ScenarioRun run, string topic) =>
        run.Journal.UnreadInputs.Any(place => place[..place.LastIndexOf('-')] == topic);

    private bool IsBusy() => Run.IsSettingUp || Run.Work.IsPending
        || Run.Services.Any(static service => service.IsAwaited)
        || QuietCheck.WorkOfClients(Run) is not null;

    private void BetweenTurns(Action step)
    {
        Run.World.At(Run.World.Now, step);
        scene.Sleep(1);
    }
}
