using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Sim.Oracles;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Strict;

/// <summary>
/// The rules for leaders, ISRs, ELRs and replicas that hold in every decision, whatever its request.
/// </summary>
internal sealed class PartitionDecisions(
    JudgedStep step, string topic, PartitionImage before, PartitionImage after)
{
    private const string UncleanSetting = "unclean.leader.election.enable";

    private bool HasElr => ImageFacts.HasElr(step.After);

    private bool IsUncleanEnabled => string.Equals(
        ImageFacts.Config(step.After, topic, UncleanSetting) ?? step.Term.Machine.Setting(UncleanSetting),
        "true",
        StringComparison.OrdinalIgnoreCase);

    private bool IsForced => step.Request is ElectLeadersRequest { ElectionType: 1 };

    private bool IsOfLeader => step.Request is AlterPartitionRequest;

    private bool IsElection => after.Leader != before.Leader && after.Leader != NodeId.None;

    private bool IsByLogs => IsElection && !IsOfLeader && !Complete.Contains(after.Leader.Value);

    private bool KeepsElr => HasElr && after.Isr.Count < after.Replicas.Count
        && after.Isr.Count < ImageFacts.MinInSync(step.After, topic);

    /// <summary>The replicas that had all committed records before the decision.</summary>
    private IEnumerable<int> Complete => before.Isr.Concat(before.Elr).Except(before.Doubted);

    public static void Judge(JudgedStep step)
    {
        foreach (var topic in step.After.Topics)
        {
            var known = step.Before.Topic(topic.Id);
            foreach (var after in topic.Partitions)
            {
                var before = ImageFacts.Find(known, after.Index) ?? after;
                new PartitionDecisions(step, topic.Name, before, after).Judge();
            }
        }
    }

    private void Judge()
    {
        JudgeState();
        if (!ReferenceEquals(before, after))
        {
            JudgeLeader();
            JudgeLoss();
            JudgeMembers();
            JudgeReplicas();
        }
        else if (step.Before.Topic(topic) is not null)
        {
            Require(
                !HasElr || after.Leader == NodeId.None || (ImageFacts.HasElr(step.Before)
                    && ImageFacts.MinInSync(step.After, topic) <= ImageFacts.MinInSync(step.Before, topic)),
                "a stricter min.insync.replicas needs a new partition epoch");
        }
    }

    private void JudgeState()
    {
        if (after.Leader == NodeId.None)
        {
            var candidates = (after.Isr.Count > 0 ? after.Isr : after.Elr).Except(after.Doubted);
            Require(!candidates.Any(CanLead), "an eligible replica must be elected");
            Require(
                after.Isr.Count + after.Elr.Count + after.LastKnownElr.Count > 0,
                "some replica must stay a candidate");
        }
        else
        {
            Require(after.LastKnownElr.Count == 0, "an election must clear the last leader");
            Require(after.Doubted.Count + after.Lossy.Count == 0, "an election must end the doubts");
            Require(!after.Elr.Any(after.IsLost), "a lost replica must leave the ELR");
            Require(
                !after.IsReassigned || !TargetsOf(after).All(id => after.Isr.Contains(id) && CanLead(id)),
                "the reassignment must end, because all targets are in sync");
        }
        Require(after.Elr.Count == 0 || KeepsElr, "the ELR must be empty");
    }

    private void JudgeLeader()
    {
        var (old, leader) = (before.Leader.Value, after.Leader.Value);
        var isPreferred = leader == after.Replicas[0] && (step.Request is ElectLeadersRequest
            || (step.Request is null
                && step.Term.Machine.Setting("auto.leader.rebalance.enable") != "false"));
        var mayTakeOver = !IsUnfit(leader) || (step.Term.Sickness.IsDemoted(old) && !IsSick(leader));
        var isHandOver = step.Request is BrokerHeartbeatRequest && mayTakeOver
            && (IsUnfit(old) || (IsFull(old) && step.Term.Room.IsAmple(step.After, after, leader)));
        Require(leader == old || !CanLead(old) || mayTakeOver, "an unfit replica must not take over");
        Require(leader == old || !CanLead(old) || isPreferred || isHandOver, "a working leader must stay");
        Require(
            !IsElection || !IsFull(leader) || !CanLead(old) || IsFull(old),
            "a full replica must not replace a leader that has room");
        Require(
            after.LeaderEpoch > before.LeaderEpoch
                == (leader != old || before.Replicas.Except(after.Replicas).Any()),
            "exactly a new leader or a removed replica starts a leader epoch");
        Require(
            !IsElection || step.Term.Contacts.ContainsKey(leader)
                || after.Leader == step.Term.Machine.Node.Id,
            "a new leader must have contacted this controller");
        if (IsByLogs)
        {
            JudgeElectionByLogs();
        }
        else if (!IsForced && !IsOfLeader)
        {
            Require(after.IsRecovering == before.IsRecovering, "the recovery state must stay");
        }
        Require(
            HasElr || after.LastKnownElr.Count <= before.LastKnownElr.Count, "the last leader needs ELR");
        if (HasElr && after.Leader == NodeId.None && after.Replicas.Contains(old))
        {
            Require(after.LastKnownElr.SequenceEqual([old]), "the last leader must be remembered");
        }
    }

    /// <summary><see cref="LossesAreReported"/> judges the choice, and a claim to be intact.</summary>
    private void JudgeElectionByLogs()
    {
        Require(!Complete.Any(CanLead), "a replica with all records must be preferred");
        if (before.Doubted.Except(before.Lossy).Any() && after.Loss == before.Loss)
        {
            return;
        }
        Require(
            IsUncleanEnabled || IsForced || (after.Replicas.All(step.Term.Contacts.ContainsKey)
                && !Complete.Intersect(after.Replicas).Any()),
            "an election without an intact replica must wait for all replicas");
        Require(
            after is { IsRecovering: true, Isr.Count: 1, Elr.Count: 0, Loss: not null },
            "an unclean leader must recover alone, and its loss must be recorded");
    }

    private void JudgeLoss()
    {
        Require(
            after.Doubted.Except(before.Doubted).All(id => id == step.Doubted && Complete.Contains(id)),
            "only a complete replica that has restarted uncleanly may be doubted");
        Require(
            before.Lossy.Intersect(after.Doubted).All(after.Lossy.Contains), "a lossy replica must stay so");
        if (after.Loss is null)
        {
            Require(
                before.Loss is null || step.Request is ElectLeadersRequest { AcceptedLosses.Count: > 0 },
                "a loss must stay until it is accepted");
        }
        else if (after.Loss != before.Loss)
        {
            Require(IsByLogs || IsForced, "only an election may record a loss");
            Require(
                after.Loss.Cause == LossCause.Restart || IsUncleanEnabled || IsForced,
                "an unclean election must be allowed");
        }
    }

    private void JudgeMembers()
    {
        Require(after.Elr.All(Complete.Contains), "only a member of the ISR may join the ELR");
        if (!IsOfLeader)
        {
            Require(
                !before.Isr.Except(after.Isr).Except(before.Doubted).Any(CanLead),
                "only the leader may drop a working follower");
            Require(
                before.Isr.All(after.Isr.Contains) || before.Leader == NodeId.None
                    || !before.Isr.All(id => ImageFacts.IsOnline(step.After, after, id)),
                "an ISR whose members are all online must stay");
            Require(
                after.Isr.Except(before.Isr).All(id => id == after.Leader.Value
                    || (after.Leader == NodeId.None && before.Elr.Contains(id))),
                "only the leader may add a follower to the ISR");
        }
        if (KeepsElr && !IsByLogs && !IsForced)
        {
            var dropped = Complete.Intersect(after.Replicas).Except(after.Isr).Except(after.Elr);
            Require(
                dropped.All(id => id == step.Doubted || after.IsLost(id)),
                "a replica that leaves too small an ISR must stay eligible");
        }
    }

    private void JudgeReplicas()
    {
        if (before.IsReassigned && !after.IsReassigned
            && step.Request is not AlterPartitionReassignmentsRequest)
        {
            Require(
                after.Replicas.SequenceEqual(TargetsOf(before)) && after.Replicas.All(after.Isr.Contains),
                "a reassignment must end with all its targets in sync");
        }
        Require(
            step.Request is AssignReplicasToDirsRequest || IsForced || after.Replicas.All(id =>
                before.DirectoryOf(id) == DirectoryIds.Unassigned
                || before.DirectoryOf(id) == after.DirectoryOf(id)),
            "a replica must keep its log directory");
    }

    private static IEnumerable<int> TargetsOf(PartitionImage it) => it.Replicas.Except(it.RemovingReplicas);

    private bool IsUnfit(int id) => step.Term.Sickness.IsUnfit(step.After.Topic(topic)!.Id, after, id);

    private bool IsSick(int id) => step.Term.Sickness.IsSick(step.After.Topic(topic)!.Id, after, id);

    private bool IsFull(int id) => step.Term.Room.IsFull(step.After, after, id);

    private bool CanLead(int id) => ImageFacts.IsOnline(step.After, after, id) && step.IsConfirmed(id);

    private void Require(bool isKept, string rule)
    {
        if (!isKept)
        {
            var change = $"from ({ImageText.Of(before)}) to ({ImageText.Of(after)})";
            step.Require(isKept, $"{rule}, but {topic}-{after.Index} goes {change}");
        }
    }
}
