using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Computes the state that a streams group must have after a step. It adopts only the coordinator's choice of
/// a valid target assignment.
/// </summary>
internal sealed class StreamsContract(string id, CoordinatorTerm term)
{
    private const int AwayEpoch = -2;

    private readonly Dictionary<string, (Instant Session, Instant Revocation)> _ends =
        new(StringComparer.Ordinal);
    private Instant _delayEnd;

    /// <summary>Null while the group id is unused, or belongs to a group of another type.</summary>
    public StreamsSnapshot? State { get; set; }

    public bool IsShuttingDown { get; private set; }

    public StreamsWorld World => new(term, id, State!.Topology!);

    public List<ThreadSnapshot> Late => [.. State!.Members.Where(it => EndOf(it) <= term.Now)];

    public Instant NextDeadline => State!.Members.Select(EndOf).Append(AssignmentDue).Min();

    private Instant AssignmentDue
    {
        get
        {
            var sinceMs = term.WallMs - State!.AssignedMs;
            var waits = sinceMs >= 0 && State.Members.Exists(static it => it.Target.Count > 0);
            return State.AssignmentEpoch == State.Epoch ? Instant.Never
                : State.Members.Count > 0 && term.Now < _delayEnd ? _delayEnd
                : term.Now.PlusMs(waits ? Math.Max(0, World.Bounded("assignment.interval.ms") - sinceMs) : 0);
        }
    }

    public void RestartTimeouts() => State!.Members.ForEach(it => Renew(it, hasMoved: true));

    /// <summary>Applies an accepted heartbeat.</summary>
    public void Beat(StreamsGroupHeartbeatRequest request, ExpectedReply reply, StreamsSnapshot live)
    {
        State ??= StreamsSnapshot.New with { Topology = StreamsTopology.Of(request.Topology!).Value };
        if (State.Members.Count == 0)
        {
            (IsShuttingDown, _delayEnd) = (false, term.Now.PlusMs(World.Own("initial.rebalance.delay.ms")));
        }
        IsShuttingDown |= request.ShutdownApplication;
        var known = TakeOver(request) ?? State.Find(request.MemberId);
        if (request.MemberEpoch == AwayEpoch)
        {
            var had = known!.Holding;
            var kept =
                had.Assigned.SetItems(had.Assigned.Keys.Select(static it => KeyValuePair.Create(it, 0)));
            had = new(AwayEpoch, had.PreviousEpoch, MemberState.Stable, kept, kept.Clear());
            Put(known with { Holding = had });
            _ends[request.MemberId] = (_ends[request.MemberId].Session, Instant.Never);
            return;
        }
        if (request.MemberEpoch < 0)
        {
            Remove([known!], live);
            return;
        }
        var none = ImmutableSortedDictionary<StreamsTask, int>.Empty;
        var member = known ?? new(new(request.MemberId), new(0, 0, MemberState.Stable, none, none), []);
        member = member with { Profile = Updated(member.Profile, request, reply) };
        Put(member);
        Update(hasChanged: known is null || InputOf(member.Profile) != InputOf(known.Profile), live);
        member = State.Find(request.MemberId)!;
        var next = member with { Holding = Reconciled(member, StreamsAdmission.OwnedIn(request)) };
        Put(next);
        Renew(next, hasMoved: next.Text != member.Text);
    }

    public void Remove(List<ThreadSnapshot> members, StreamsSnapshot live)
    {
        State = State! with { Members = State.Members.RemoveRange(members) };
        Update(hasChanged: members.Count > 0, live);
    }

    /// <summary>
    /// Renames an absent static member to the joining one. Returns null for other requests.
    /// </summary>
    private ThreadSnapshot? TakeOver(StreamsGroupHeartbeatRequest join)
    {
        if (join.MemberEpoch != 0
            || State!.FindInstance(join.InstanceId) is not { Holding.Epoch: AwayEpoch } old)
        {
            return null;
        }
        term.Mark("streams-instance-returned");
        State = State with { Members = State.Members.Remove(old) };
        var holding = old.Holding with { Epoch = 0, PreviousEpoch = 0 };
        var hasMoved = join.ProcessId is { } process && process != old.Profile.ProcessId;
        return new(
            old.Profile with { Id = join.MemberId, Endpoint = null },
            hasMoved ? holding with { Assigned = holding.Assigned.Clear() } : holding,
            old.Target);
    }

    /// <summary>The fields of a member whose change increments the group epoch.</summary>
    private static string InputOf(StreamsMember it) => ThreadSnapshot.TextOf(it.InstanceId is null
        ? it
        : it with { ClientId = "", ClientHost = "", Endpoint = null, RebalanceTimeoutMs = 0 });

    private void Update(bool hasChanged, StreamsSnapshot live)
    {
        var world = World;
        if (hasChanged || (State!.Members.Count > 0 && State.Inputs != world.Inputs))
        {
            State = State! with { Epoch = State.Epoch + 1, Inputs = world.Inputs };
            term.Same(
                StreamsPromises.Topics, "the epoch of the validated topology",
                State.Inputs.ValidatedTopologyEpoch, live.Inputs.ValidatedTopologyEpoch);
        }
        if (AssignmentDue <= term.Now)
        {
            var members = State.Members.ConvertAll(
                it => it with { Target = live.Find(it.Profile.Id)?.Target ?? [] });
            if (members.Count > 0)
            {
                StreamsPromises.CheckTargets(term, world, State.Members, members);
            }
            State = State with { Members = members, AssignmentEpoch = State.Epoch, AssignedMs = term.WallMs };
        }
    }

    /// <summary>
    /// A member keeps its epoch and gets nothing new until it has closed its revoked tasks.
    /// </summary>
    private Holding<StreamsTask> Reconciled(ThreadSnapshot member, List<StreamsTask>? owned)
    {
        var (had, epoch) = (member.Holding, State!.AssignmentEpoch);
        var leaving = had.Assigned.RemoveRange(member.Target);
        var staying = had.Assigned.RemoveRange(leaving.Keys);
        var pending = MayRun(had.Revoking.Keys) ? leaving.AddRange(had.Revoking) : leaving;
        if (MayRun(pending.Keys))
        {
            term.Mark("task-revoked");
            return new(had.Epoch, had.PreviousEpoch, MemberState.UnrevokedPartitions, staying, pending);
        }
        var others = State.Members.Remove(member);
        var state = MemberState.Stable;
        foreach (var task in member.Target.Except(staying.Keys))
        {
            if (others.Exists(other => other.Profile.ProcessId == member.Profile.ProcessId
                ? other.Held.Any(held => held.Active == task.Active)
                : !task.IsStandby && other.Held.Contains(task)))
            {
                term.Mark("task-awaited");
                state = MemberState.UnreleasedPartitions;
                continue;
            }
            staying = staying.Add(task, epoch);
            if (!task.IsStandby && member.Held.Contains(task.Standby))
            {
                term.Mark("standby-promoted");
            }
        }
        return new(
            epoch, epoch == had.Epoch ? had.PreviousEpoch : had.Epoch, state, staying, pending.Clear());

        bool MayRun(IEnumerable<StreamsTask> tasks) => (owned?.Intersect(tasks) ?? tasks).Any();
    }

    private static StreamsMember Updated(
        StreamsMember old, StreamsGroupHeartbeatRequest sent, ExpectedReply reply) => new(sent.MemberId)
    {
        ClientId = reply.ClientId,
        ClientHost = reply.Host,
        ProcessId = sent.ProcessId ?? old.ProcessId,
        InstanceId = sent.InstanceId ?? old.InstanceId,
        RackId = sent.RackId ?? old.RackId,
        Endpoint = sent.UserEndpoint is null
            ? old.Endpoint
            : (sent.UserEndpoint.Host, sent.UserEndpoint.Port),
        Tags = sent.ClientTags is null ? old.Tags : [.. sent.ClientTags.Select(it => (it.Key, it.Value))],
        TopologyEpoch = sent.MemberEpoch == 0 ? sent.Topology!.Epoch : old.TopologyEpoch,
        RebalanceTimeoutMs = sent.RebalanceTimeoutMs == -1 ? old.RebalanceTimeoutMs : sent.RebalanceTimeoutMs,
    };

    private void Put(ThreadSnapshot member) => State = State! with
    {
        Members = State.Members.RemoveAll(it => it.Profile.Id == member.Profile.Id).Add(member)
            .Sort(static (one, other) => string.CompareOrdinal(one.Profile.Id, other.Profile.Id)),
    };

    private void Renew(ThreadSnapshot member, bool hasMoved) => _ends[member.Profile.Id] = (
        term.Now.PlusMs(World.Bounded("session.timeout.ms")),
        member.Holding.Revoking.Count == 0 ? Instant.Never
            : hasMoved ? term.Now.PlusMs(member.Profile.RebalanceTimeoutMs)
            : _ends[member.Profile.Id].Revocation);

    private Instant EndOf(ThreadSnapshot member) =>
        Instant.Min(_ends[member.Profile.Id].Session, _ends[member.Profile.Id].Revocation);
}
