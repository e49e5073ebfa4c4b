using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests.Groups;

/// <summary>The checks of a ConsumerGroupHeartbeat request that need no group state (KIP-848).</summary>
internal static class ConsumerHeartbeatRules
{
    /// <summary>Returns the error response for an invalid request, or null for a valid one.</summary>
    public static ConsumerAnswer? Refusal(ConsumerGroupHeartbeatRequest request, GroupTerms terms)
    {
        if (Problem(request) is { } problem)
        {
            return new ConsumerAnswer(ErrorCode.InvalidRequest, problem);
        }
        if (request.ServerAssignor is { } assignor && !terms.Assignors.Contains(assignor))
        {
            return new ConsumerAnswer(
                ErrorCode.UnsupportedAssignor,
                $"this broker has no assignor '{Quoted(assignor)}', only "
                + string.Join(", ", terms.Assignors));
        }
        if (request.SubscribedTopicRegex is { Length: > 0 } pattern
            && TopicPattern.Parse(pattern, out var reason) is null)
        {
            return new ConsumerAnswer(
                ErrorCode.InvalidRegularExpression,
                $"'{Quoted(pattern)}' is no regular expression of RE2: {reason}");
        }
        return null;
    }

    private static string Quoted(string text) =>
        text[..int.Min(text.Length, Limits.ErrorMessageMaxLength / 2)];

    private static string? Problem(ConsumerGroupHeartbeatRequest request)
    {
        if (request.GroupId.Length == 0)
        {
            return "a group has to have a name: set group.id";
        }
        if (request.MemberId.Length == 0)
        {
            return "MemberId is missing: since version 1 the client makes it";
        }
        if (request.InstanceId is "" || request.RackId is "" || request.ServerAssignor is "")
        {
            return "InstanceId, RackId and ServerAssignor are null or have some text";
        }
        if (request.MemberEpoch < ConsumerWish.LeavesForAWhile)
        {
            return $"MemberEpoch is {request.MemberEpoch}; below -2 it means nothing";
        }
        if (request is { MemberEpoch: ConsumerWish.LeavesForAWhile, InstanceId: null })
        {
            return "only an instance leaves for a while (MemberEpoch -2): InstanceId is missing";
        }
        if (request.RebalanceTimeoutMs < -1)
        {
            return $"RebalanceTimeoutMs is {request.RebalanceTimeoutMs}; it is 0 and more, or -1 to keep it";
        }
        return request.MemberEpoch == ConsumerWish.Joins ? ProblemOfJoin(request) : null;
    }

    private static string? ProblemOfJoin(ConsumerGroupHeartbeatRequest request) =>
        request.RebalanceTimeoutMs < 0 ? "who joins has to say its RebalanceTimeoutMs"
        : request.TopicPartitions is not { Count: 0 } ? "who joins has nothing: TopicPartitions is to be []"
        : (request.SubscribedTopicNames ?? (object?)request.SubscribedTopicRegex) is null
            ? "who joins has to say what it reads: SubscribedTopicNames or SubscribedTopicRegex"
        : null;
}
