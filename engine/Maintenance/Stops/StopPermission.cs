using Testbed.Foundation;
using Testbed.Maintenance.Queries;

namespace Testbed.Maintenance.Stops;

/// <summary>Answers whether a node may stop, for a program that stops the node itself.</summary>
internal sealed class StopPermission(ClusterQueries queries, int node)
{
    private const string Name = "may-stop";

    private readonly ClaimStore _store = new(queries);

    public async EngineTask<StopVerdict> Ask()
    {
        var rival = await _store.FindLiving();
        await _store.ForgetEnded();
        return await Check(
            rival is null ? null : $"the procedure {rival.Procedure} works on node {rival.Node}");
    }

    /// <summary>
    /// Answers under the cluster's claim, which stays after a yes. It lapses a lease after the caller has
    /// ended, so the next answer comes when the node has had that time to stop.
    /// </summary>
    public async EngineTask<StopVerdict> Reserve()
    {
        if (await Ask() is { Obstacles.Count: > 0 } refusal)
        {
            return refusal;
        }
        var (claim, random) = (new ClusterClaim(queries, _store, Name, node), queries.Shard.Random(Name));
        StopVerdict verdict;
        try
        {
            verdict = await Check(await claim.TryTake($"{random.NextUuid()}", random));
        }
        catch (MaintenanceException error) when (error.Cause == StopCause.Denied)
        {
            verdict = new();
            verdict.Obstacles.Add(
                new("not-reserved", "this user may not alter quotas", "Allow that in an ACL"));
        }
        if (verdict.Obstacles is [] && !claim.IsSafe)
        {
            verdict.Obstacles.Add(
                new("not-reserved", "the reservation has lapsed during the check", "Ask again"));
        }
        if (verdict.Obstacles.Count > 0)
        {
            await claim.End(isFinished: true);
        }
        return verdict;
    }

    private async EngineTask<StopVerdict> Check(string? rival)
    {
        var verdict = await new StopCheck(queries, node).Run();
        if (rival is not null)
        {
            verdict.Obstacles.Add(new("procedure-running", rival, "Wait until it has ended"));
        }
        return verdict;
    }
}
