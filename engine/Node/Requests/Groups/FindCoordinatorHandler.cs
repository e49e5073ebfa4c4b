using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Coordinators;
using Testbed.Node.Requests.Reading;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests.Groups;

/// <summary>
/// Handles FindCoordinator, versions 0 to 6. A group's coordinator is the leader of its __consumer_offsets
/// partition. Transactions and share groups are not supported yet, so their keys get errors that clients do
/// not retry.
/// </summary>
internal sealed class FindCoordinatorHandler(
    NodeContext node, OffsetsTopic topic, MissingTransactions transactions)
    : RequestHandler<FindCoordinatorRequest>
{
    private const short FirstVersionWithList = 4;
    private const short FirstVersionWithShares = 6;
    private const sbyte Group = 0;
    private const sbyte Transaction = 1;
    private const sbyte Share = 2;
    private const string NoShares = "Testbed has no share groups yet: use a consumer group";
    private const string NoLeader = "the group's __consumer_offsets partition has no leader yet";
    private const string NoTopic = "__consumer_offsets cannot be created";

    protected override void Handle(Exchange exchange, FindCoordinatorRequest request)
    {
        if (request.KeyType == Group)
        {
            topic.Ensure();
        }
        else if (request.KeyType == Transaction)
        {
            transactions.Report(exchange, request.Key.Length > 0 ? request.Key
                : string.Join(", ", request.CoordinatorKeys));
        }
        var response = new FindCoordinatorResponse();
        if (exchange.Version < FirstVersionWithList)
        {
            var found = Find(exchange, request.KeyType, request.Key);
            response.ErrorCode = found.ErrorCode;
            response.ErrorMessage = found.ErrorMessage;
            (response.NodeId, response.Host, response.Port) = (found.NodeId, found.Host, found.Port);
        }
        response.Coordinators.AddRange(
            request.CoordinatorKeys.Select(key => Find(exchange, request.KeyType, key)));
        exchange.Respond(response);
    }

    private FindCoordinatorResponseCoordinator Find(Exchange exchange, sbyte type, string key)
    {
        var leader = type == Group && node.VisibleTopic(GroupCoordinator.Topic) is { } offsets
            ? offsets.Partitions[GroupCoordinator.PartitionOf(key, offsets.Partitions.Count)].Leader
            : NodeId.None;
        foreach (var (broker, address) in BrokerAddresses.For(node, exchange.ListenerIndex))
        {
            if (broker.Id == leader)
            {
                return new FindCoordinatorResponseCoordinator
                {
                    Key = key,
                    NodeId = leader.Value,
                    Host = address.Host,
                    Port = address.Port,
                };
            }
        }
        var (error, message) = type switch
        {
            Group => (ErrorCode.CoordinatorNotAvailable,
                topic.Problem is { } problem ? $"{NoTopic}: {problem}" : NoLeader),
            Transaction => (MissingTransactions.Error, MissingTransactions.Message),
            Share when exchange.Version >= FirstVersionWithShares => (ErrorCode.InvalidRequest, NoShares),
            _ => (ErrorCode.InvalidRequest, $"coordinator key type {type} is not supported"),
        };
        return new FindCoordinatorResponseCoordinator
        {
            Key = key,
            NodeId = -1,
            Port = -1,
            ErrorCode = error,
            ErrorMessage = message,
        };
    }
}
