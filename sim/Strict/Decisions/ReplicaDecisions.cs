using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Strict;

/// <summary>The model of the requests that change an ISR, a leader or the replicas of a partition.</summary>
internal static class ReplicaDecisions
{
    public static void Judge(JudgedStep step)
    {
        switch (step.Request, step.Response)
        {
            case (AlterPartitionRequest request, AlterPartitionResponse response)
                when BrokerDecisions.IsCurrent(
                    step, request.BrokerId, request.BrokerEpoch, response.ErrorCode):
                foreach (var (topic, results) in request.Topics.Zip(response.Topics))
                {
                    foreach (var (change, result) in topic.Partitions.Zip(results.Partitions))
                    {
                        JudgeIsr(step, request.BrokerId, topic.TopicId, change, result);
                    }
                }
                break;
            case (AssignReplicasToDirsRequest request, AssignReplicasToDirsResponse response)
                when BrokerDecisions.IsCurrent(
                    step, request.BrokerId, request.BrokerEpoch, response.ErrorCode):
                JudgeDirectories(step, request, response);
                break;
            case (ElectLeadersRequest request, ElectLeadersResponse response):
                JudgeElections(step, request, response);
                break;
            case (AlterPartitionReassignmentsRequest request, AlterPartitionReassignmentsResponse response):
                foreach (var (topic, results) in request.Topics.Zip(response.Responses))
                {
                    foreach (var (move, result) in topic.Partitions.Zip(results.Partitions))
                    {
                        JudgeMove(
                            step, topic.Name, move, request.AllowReplicationFactorChange, result.ErrorCode);
                    }
                }
                break;
            case (ListPartitionReassignmentsRequest request, ListPartitionReassignmentsResponse response):
                JudgeListing(step, request, response);
                break;
            default:
                break;
        }
    }

    private static void JudgeIsr(
        JudgedStep step,
        int sender,
        Uuid topic,
        AlterPartitionRequestPartitionData change,
        AlterPartitionResponsePartitionData result)
    {
        var (image, error) = (step.Before, result.ErrorCode);
        step.Require(result.PartitionIndex == change.PartitionIndex, "each result must name its partition");
        if (ImageFacts.Find(image.Topic(topic), change.PartitionIndex) is not { } before)
        {
            var isKnown = image.Topic(topic) is not null;
            step.Expect(
                error, (true, isKnown ? ErrorCode.UnknownTopicOrPartition : ErrorCode.UnknownTopicId));
            return;
        }
        var after = step.After.Topic(topic)!.Partitions[before.Index];
        List<AlterPartitionRequestBrokerState> members =
        [
            .. change.NewIsrWithEpochs,
            .. change.NewIsr.Select(static id => new AlterPartitionRequestBrokerState { BrokerId = id }),
        ];
        var isr = members.ConvertAll(static member => member.BrokerId);
        var isValid = sender == before.Leader.Value && isr.Contains(sender)
            && isr.Intersect(before.Replicas).Count() == isr.Count
            && (change.LeaderRecoveryState == 0 || (before.IsRecovering && isr.Count == 1));
        var isEligible = members.TrueForAll(it =>
            ImageFacts.IsOnline(image, before, it.BrokerId)
            && (it.BrokerEpoch == -1 || it.BrokerEpoch == image.Broker(new NodeId(it.BrokerId))!.Epoch));
        var isAhead =
            change.LeaderEpoch > before.LeaderEpoch.Value || change.PartitionEpoch > before.PartitionEpoch;
        if (step.Expect(
            error,
            (isAhead, ErrorCode.NotController),
            (change.LeaderEpoch < before.LeaderEpoch.Value, ErrorCode.FencedLeaderEpoch),
            (change.PartitionEpoch < before.PartitionEpoch, ErrorCode.InvalidUpdateVersion),
            (!isValid, ErrorCode.InvalidRequest),
            (!isEligible, ErrorCode.IneligibleReplica),
            (after.Leader != before.Leader, ErrorCode.NewLeaderElected)))
        {
            step.Require(
                ImageFacts.AreSame(after.Isr, isr.Intersect(after.Replicas))
                    && after.Isr.SequenceEqual(result.Isr)
                    && (after.LeaderEpoch.Value, after.PartitionEpoch, after.IsRecovering)
                    == (result.LeaderEpoch, result.PartitionEpoch, change.LeaderRecoveryState > 0),
                "the requested ISR must be stored and returned");
        }
        else if (error != ErrorCode.NewLeaderElected)
        {
            step.Require(
                after.Isr.SequenceEqual(before.Isr)
                    && after.PartitionEpoch > before.PartitionEpoch == (error == ErrorCode.IneligibleReplica),
                "a refusal keeps the ISR, and exactly an ineligible replica ends the partition epoch");
        }
    }

    private static void JudgeDirectories(
        JudgedStep step, AssignReplicasToDirsRequest request, AssignReplicasToDirsResponse response)
    {
        var reports =
            from directory in request.Directories
            from topic in directory.Topics
            from partition in topic.Partitions
            select (directory.Id, topic.TopicId, partition.PartitionIndex);
        var results = response.Directories.SelectMany(static it => it.Topics).SelectMany(it => it.Partitions);
        foreach (var ((directory, topic, index), result) in reports.Zip(results))
        {
            var before = ImageFacts.Find(step.Before.Topic(topic), index);
            if (step.Expect(
                result.ErrorCode,
                (step.Before.Topic(topic) is null, ErrorCode.UnknownTopicId),
                (before is null, ErrorCode.UnknownTopicOrPartition),
                (before?.Replicas.Contains(request.BrokerId) == false, ErrorCode.NotLeaderOrFollower)))
            {
                var after = step.After.Topic(topic)!.Partitions[index];
                step.Require(
                    after.Replicas.All(id => after.DirectoryOf(id)
                        == (id == request.BrokerId ? directory : before!.DirectoryOf(id))),
                    "exactly the sender's replica must get the reported directory");
            }
        }
    }

    private static void JudgeElections(
        JudgedStep step, ElectLeadersRequest request, ElectLeadersResponse response)
    {
        var named = request.TopicPartitions?.SelectMany(it => it.Partitions, (it, index) => (it.Topic, index))
            ?? step.Before.Topics.SelectMany(it => it.Partitions, (it, one) => (it.Name, one.Index));
        foreach (var (topic, index) in named)
        {
            var told = response.ReplicaElectionResults.Find(it => it.Topic == topic)?.PartitionResult
                .Find(it => it.PartitionId == index)?.ErrorCode;
            var error = told ?? ErrorCode.ElectionNotNeeded;
            step.Require(
                told != (request.TopicPartitions is null ? ErrorCode.ElectionNotNeeded : null),
                "a needless election must be reported exactly if the request names its partition");
            var isKnownType = request.ElectionType is 0 or 1;
            if (!isKnownType || ImageFacts.Find(step.Before.Topic(topic), index) is not { } before)
            {
                step.Expect(
                    error,
                    (true, isKnownType ? ErrorCode.UnknownTopicOrPartition : ErrorCode.InvalidRequest));
                continue;
            }
            var (isUnclean, after) = (request.ElectionType == 1, step.After.Topic(topic)!.Partitions[index]);
            var wanted = isUnclean ? before.Replicas : [before.Replicas[0]];
            var isDone = wanted.Contains(after.Leader.Value);
            step.Expect(
                error,
                (wanted.Contains(before.Leader.Value), ErrorCode.ElectionNotNeeded),
                (!isDone && isUnclean, ErrorCode.EligibleLeadersNotAvailable),
                (!isDone && !isUnclean, ErrorCode.PreferredLeaderNotAvailable));
            var isFull = !isUnclean && step.Term.Room.IsFull(step.Before, before, wanted[0]);
            var isUnfit = !isUnclean
                && step.Term.Sickness.IsUnfit(step.Before.Topic(topic)!.Id, before, wanted[0]);
            var candidates = isUnclean ? before.Replicas : before.Isr.Except(before.Doubted);
            step.Require(
                isDone || isFull || isUnfit || !wanted.Any(id => candidates.Contains(id)
                    && step.IsConfirmed(id)
                    && ImageFacts.IsOnline(step.Before, before, id)),
                $"the election in {topic}-{index} must find its candidate");
        }
    }

    private static void JudgeMove(
        JudgedStep step,
        string topic,
        AlterPartitionReassignmentsRequestReassignablePartition move,
        bool mayResize,
        ErrorCode error)
    {
        if (ImageFacts.Find(step.Before.Topic(topic), move.PartitionIndex) is not { } before)
        {
            step.Expect(error, (true, ErrorCode.UnknownTopicOrPartition));
            return;
        }
        var after = step.After.Topic(topic)!.Partitions[before.Index];
        var original = before.Replicas.Except(before.AddingReplicas).ToList();
        var targets = move.Replicas ?? original;
        var isSafe = !before.IsReassigned
            || before.Isr.Concat(before.Elr).Intersect(targets.Concat(original))
                .Any(id => step.IsConfirmed(id) && ImageFacts.IsActive(step.Before, id));
        var isWrong = move.Replicas is not null && !ImageFacts.IsAssignment(step.Before, targets);
        if (!step.Expect(
            error,
            (move.Replicas is null && !before.IsReassigned, ErrorCode.NoReassignmentInProgress),
            (isWrong || (!isSafe && error != ErrorCode.None), ErrorCode.InvalidReplicaAssignment),
            (!mayResize && targets.Count != original.Count, ErrorCode.InvalidReplicationFactor)))
        {
            step.Require(ReferenceEquals(before, after), "a refused reassignment must change nothing");
            return;
        }
        step.Require(
            after.Replicas.Except(after.RemovingReplicas).SequenceEqual(targets)
                && (ImageFacts.AreSame(after.Replicas.Except(after.AddingReplicas), original)
                    || (!after.IsReassigned && targets.TrueForAll(after.Isr.Contains))),
            $"{topic}-{before.Index} must keep its original replicas until all targets are in sync");
    }

    private static void JudgeListing(
        JudgedStep step,
        ListPartitionReassignmentsRequest request,
        ListPartitionReassignmentsResponse response)
    {
        var running = step.Before.Topics.SelectMany(topic => topic.Partitions
            .Where(it => it.IsReassigned && request.Topics?.Exists(
                asked => asked.Name == topic.Name && asked.PartitionIndexes.Contains(it.Index)) != false)
            .Select(it => Text(topic.Name, [it.Index], it.Replicas, it.AddingReplicas, it.RemovingReplicas)));
        var listed = response.Topics.SelectMany(static topic => topic.Partitions.Select(it =>
            Text(topic.Name, [it.PartitionIndex], it.Replicas, it.AddingReplicas, it.RemovingReplicas)));
        step.Require(
            running.ToHashSet().SetEquals(listed), "exactly the running reassignments must be listed");

        static string Text(string topic, params IReadOnlyList<int>[] lists) =>
            $"{topic} {string.Join(' ', lists.Select(static list => string.Join(',', list)))}";
    }
}
