using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Registry;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks how long a request of the schema registry waits for the topic. A write has no upper bound, because
/// it also waits for the appends of earlier requests.
/// </summary>
internal static class RegistryKeepsTime
{
    public static void Check(
        SimNode node, RegistryCall call, RegistryResponse response, Instant arrivedAt, ModelRegistry known)
    {
        var world = node.Shard!.World;
        var waitedMs = world.Now.MsSince(arrivedAt);
        if (RegistryVerdict.ErrorOf(response) == RestError.Timeout && !RegistryVerdict.IsInDoubt(response)
            && world.Promises.Judges(WaitPromises.TooEarly)
            && NodeClock.MsAtMost(waitedMs) < RegistryLimits.RequestMs)
        {
            Fail(WaitPromises.TooEarly);
        }
        if (call.Request.Method == "GET" && world.Trace.Strict is { IsTimely: true }
            && world.Promises.Judges(WaitPromises.TooLate)
            && node.HasOutlasted(arrivedAt, RegistryLimits.KnownSchemaMs)
            && (call.Decide(known).MayBeStale || node.HasOutlasted(arrivedAt, RegistryLimits.RequestMs)))
        {
            Fail(WaitPromises.TooLate);
        }

        void Fail(string promise) => world.Fail(
            new BrokenPromise(promise, $"{call} gets {response.Status} after {waitedMs} ms"), node.Id);
    }
}
