using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>Asks a broker for the problems that it, or the controllers, see in themselves.</summary>
internal sealed class CheckupAdmin(ClusterClient cluster)
{
    /// <summary>Kafka and earlier releases return no checkup.</summary>
    /// <param name="broker">A broker whose address the client knows.</param>
    /// <param name="nodes">That broker itself, or voters.</param>
    /// <param name="triesRestart">True to get only the problems that a restart would have.</param>
    /// <param name="timeoutMs">The time for the response.</param>
    public EngineTask<AdminResult<List<DescribeQuorumResponseCheckup>>> Describe(
        NodeId broker, List<int> nodes, bool triesRestart, long timeoutMs) => Describe(
        broker, new() { CheckedNodes = nodes, TriesRestart = triesRestart, WantsRepairs = true }, timeoutMs);

    public async EngineTask<AdminResult<List<DescribeQuorumResponseCheckup>>> Describe(
        NodeId broker, DescribeQuorumRequest request, long timeoutMs)
    {
        var outcome = await cluster.Send<DescribeQuorumResponse>(broker, request, new(timeoutMs));
        return outcome.Response switch
        {
            null => AdminResult<List<DescribeQuorumResponseCheckup>>.NoResponse(outcome),
            { ErrorCode: ErrorCode.ClusterAuthorizationFailed and var error } =>
                AdminResult<List<DescribeQuorumResponseCheckup>>.Refused(error),
            var response => AdminResult<List<DescribeQuorumResponseCheckup>>.Ok(response.Checkups),
        };
    }
}
