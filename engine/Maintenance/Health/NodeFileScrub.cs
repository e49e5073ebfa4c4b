using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;
using Testbed.Node.Requests;
using Testbed.Node.Serving;
using Testbed.Wire.Messages;

namespace Testbed.Maintenance.Health;

/// <summary>
/// The last step of a scrub. Nodes check the files that belong to no replica, such as the metadata log. All
/// brokers also list their repairs since the scrub began, because one broker's comparison makes another read
/// and repair its replica.
/// </summary>
/// <param name="queries">The cluster.</param>
/// <param name="began">When the scrub began.</param>
internal sealed class NodeFileScrub(ClusterQueries queries, Instant began)
{
    private const long TimeoutMs = NodeCheckups.FilesMaxMs + 2_000;
    private const string LeftOut = "its metadata log is not checked";

    private readonly SortedSet<int> _checked = [];

    /// <param name="chosen">The brokers that check their files; null for all nodes.</param>
    public async EngineTask<List<ScrubReport>> Run(IReadOnlyList<int>? chosen)
    {
        var admin = queries.Admin;
        var cluster =
            queries.Require(await admin.DescribeCluster(ClusterQueries.TimeoutMs, withFenced: true));
        var brokers = cluster.Brokers.Select(static it => it.Id.Value).ToList();
        var running =
            cluster.Brokers.Where(static it => !it.IsFenced).Select(static it => it.Id.Value).ToList();
        var ofBrokers = await ClusterQueries.AskEach(
            running, id => Ask([id], id, checksFiles: chosen?.Contains(id) != false));
        List<ScrubReport> reports =
        [
            .. ofBrokers.SelectMany(static it => it),
            .. (chosen ?? brokers).Except(running).Select(static id => Open(id, $"{LeftOut}: it is down")),
        ];
        return chosen is null ? [.. reports, .. await OfControllers(brokers, running)] : reports;
    }

    private async EngineTask<List<ScrubReport>> OfControllers(List<int> brokers, List<int> running)
    {
        var result = await queries.Admin.DescribeQuorum(ClusterQueries.TimeoutMs);
        if (result.Value is not { } quorum)
        {
            return [Open(ScrubReport.NoNode, $"the controllers are not checked: {queries.WordsOf(result)}")];
        }

        // A broker of an earlier release does not pass the question on.
        var relays = running.OrderBy(id => !_checked.Contains(id)).Take(1).ToList();
        var voters = quorum.Voters.Select(static it => it.Id.Value).Except(brokers).ToList();
        var observers = quorum.Observers.Where(it => !HealthRules.IsBehind(quorum, it))
            .Select(static it => it.Id.Value).Except(brokers).Except(voters);
        var reports = await ClusterQueries.AskEach(voters, id => Ask(relays, id, checksFiles: true));
        return
        [
            .. reports.SelectMany(static it => it),
            .. observers.Select(static id => Note(id, $"{LeftOut}: it is no voter and no broker")),
        ];
    }

    private async EngineTask<List<ScrubReport>> Ask(List<int> relays, int node, bool checksFiles)
    {
        if (relays is not [var relay])
        {
            return [Open(node, $"{LeftOut}: no broker runs that could ask it")];
        }
        var request = new DescribeQuorumRequest
        {
            CheckedNodes = [node],
            ChecksFiles = checksFiles,
            RepairsWithinMs = queries.Shard.Now.MsSince(began),
        };
        var result = await new CheckupAdmin(queries.Client).Describe(new(relay), request, TimeoutMs);
        var checkup = result.Value?.Find(it => it.NodeId == node) ?? new();
        List<ScrubReport> reports = [.. checkup.Repairs.Select(it => Repaired(node, it))];
        if (checkup.HasCheckedFiles)
        {
            _checked.Add(node);
            reports.AddRange(checkup.Troubles.Where(static it => it.Kind == NodeTrouble.DamagedFile)
                .Select(it => Open(node, it.Words)));
            reports.AddRange(checkup.Unchecked.Select(it => Open(node, $"it has not checked {it}")));
        }
        else if (checksFiles)
        {
            reports.Add(!result.IsOk ? Open(node, $"{LeftOut}: {queries.WordsOf(result)}")
                : checkup.Unchecked is [var why, ..] && why.Contains(NodeCheckups.Unreachable)
                    ? Open(node, $"{LeftOut}: no broker reaches it")
                : Note(
                    node, $"its metadata log and remote records are not read: {NodeCheckups.Unsupported}"));
        }
        return reports;
    }

    private static ScrubReport Repaired(int node, DescribeQuorumResponseRepair repair) => new(
        node, repair.Topic is null ? null : new(repair.Topic, repair.PartitionIndex), repair.Words, true)
    {
        IsOfNode = true,
        IsReadable = true,
    };

    private static ScrubReport Open(int node, string words) =>
        new(node, null, words, IsRepaired: false) { IsOfNode = true };

    private static ScrubReport Note(int node, string words) => Open(node, words) with { IsLeftOut = true };
}
