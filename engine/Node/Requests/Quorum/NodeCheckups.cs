using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Serving;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests;

/// <summary>
/// Answers a DescribeQuorum whose tagged field names nodes, which `testbed health` sends. A node reports its
/// present troubles, or the result of a <see cref="RestartTrial"/>. For `testbed scrub` it first reads its
/// metadata log. A broker also asks the named voters, because operators often cannot reach them.
/// </summary>
/// <remarks>
/// The response has one checkup for each distinct id that is this node or, on a broker, a voter. Kafka and
/// earlier releases ignore the field, so their responses have no checkup.
/// </remarks>
internal sealed class NodeCheckups(NodeContext node, bool asksVoters)
{
    public const long DurationMaxMs = RestartTrial.DurationMaxMs + TrialLogins.TimeoutMs;
    public const long FilesMaxMs = NodeContext.FileCheckMaxMs + TrialLogins.TimeoutMs;
    public const string Unsupported = "it runs Kafka or an earlier release";
    public const string Unreachable = "cannot ask it";
    public const string Everything = "its problems and its restart";

    public static bool AreWanted(DescribeQuorumRequest request) => request.CheckedNodes.Count > 0;

    public async EngineTask<DescribeQuorumResponse> Respond(DescribeQuorumRequest request)
    {
        var self = node.Settings.NodeId;
        List<EngineTask<DescribeQuorumResponseCheckup>> checkups =
            request.CheckedNodes.Contains(self.Value) ? [OfSelf(request)] : [];
        foreach (var voter in asksVoters ? node.Quorum!.Voters.Voters : [])
        {
            var id = voter.Key.Node;
            if (id != self && request.CheckedNodes.Contains(id.Value) && voter.Endpoints is [var first, ..])
            {
                checkups.Add(OfVoter(id, first.Address, request));
            }
        }
        var response = new DescribeQuorumResponse();
        foreach (var checkup in checkups)
        {
            response.Checkups.Add(await checkup);
        }
        return response;
    }

    private async EngineTask<DescribeQuorumResponseCheckup> OfSelf(DescribeQuorumRequest request)
    {
        var askedAt = node.Shard.Now;
        var gaps = request.ChecksFiles ? await node.CheckFiles!() : [];
        var findings = request.TriesRestart
            ? await node.Restart.Run()
            : new RestartFindings([.. node.Troubles.Where(it => it.IsTold(request.WantsRepairs))], gaps);
        var repairs = node.Directories
            .SelectMany(it => it.Repairs.Recent)
            .Where(it => request.RepairsWithinMs > 0 && askedAt.MsSince(it.At) <= request.RepairsWithinMs);
        return new()
        {
            NodeId = node.Settings.NodeId.Value,
            Troubles = [.. findings.Troubles.Select(Write)],
            Unchecked = [.. findings.Unchecked.Select(static it => ErrorText.Fit(it))],
            HasCheckedFiles = request is { ChecksFiles: true, TriesRestart: false },
            Repairs = [.. repairs.Select(static it => Write(it.Repair))],
        };
    }

    private async EngineTask<DescribeQuorumResponseCheckup> OfVoter(
        NodeId voter, NetworkAddress address, DescribeQuorumRequest request)
    {
        var options = new ConnectionOptions
        {
            ClientId = $"checkup-{node.Settings.NodeId}",
            Security = node.Security.ToControllers with { Watcher = null },
            SetupTimeoutMs = TrialLogins.TimeoutMs,
        };
        var connection = new BrokerConnection(node.Shard, address, options);
        var question = new DescribeQuorumRequest
        {
            CheckedNodes = [voter.Value],
            TriesRestart = request.TriesRestart,
            WantsRepairs = request.WantsRepairs,
            ChecksFiles = request.ChecksFiles,
            RepairsWithinMs = request.RepairsWithinMs,
        };
        var timeoutMs =
            request.TriesRestart ? DurationMaxMs : request.ChecksFiles ? FilesMaxMs : TrialLogins.TimeoutMs;
        var outcome = await connection.Send<DescribeQuorumResponse>(question, new RequestOptions(timeoutMs));
        connection.Close();
        if (outcome.Response?.Checkups.Find(it => it.NodeId == voter.Value) is { } checkup)
        {
            return checkup;
        }
        var reason = outcome.HasResponse
            ? Unsupported
            : $"broker {node.Settings.NodeId} {Unreachable}: {NodeConnections.FailureOf(outcome)}";
        return new() { NodeId = voter.Value, Unchecked = [$"{Everything}, because {reason}"] };
    }

    private static DescribeQuorumResponseRepair Write(CountedRepair repair) => new()
    {
        Topic = repair.Partition?.Topic,
        PartitionIndex = repair.Partition?.Partition ?? -1,
        Words = repair.Words,
    };

    private static DescribeQuorumResponseTrouble Write(NodeTrouble trouble) => new()
    {
        Kind = trouble.Kind,
        Subject = trouble.Subject,
        Words = ErrorText.Fit(trouble.Words),
        Fix = trouble.Fix,
        PeerId = trouble.Peer.Value,
    };
}
