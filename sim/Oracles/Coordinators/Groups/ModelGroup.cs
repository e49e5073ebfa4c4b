using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Groups;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>The state that a group must have. The contracts in this folder change it.</summary>
internal sealed class ModelGroup(string id, CoordinatorTerm term)
{
    public const string Contract = "G12";
    public const string Timing = "G13";
    public const string Consumer = "consumer";

    public string Id => id;

    public CoordinatorTerm Term => term;

    /// <summary>True for a group of KIP-848.</summary>
    public bool IsConsumer { get; set; }

    /// <summary>The generation or the group epoch.</summary>
    public int Epoch { get; set; }

    public int AssignmentEpoch { get; set; }

    /// <summary>The wall-clock time at which the generation or the target assignment began.</summary>
    public long SinceMs { get; set; } = -1;

    public ClassicState Phase { get; set; }

    public string? ProtocolType { get; set; }

    public string? Protocol { get; set; }

    public string? Leader { get; set; }

    public List<ModelMember> Members { get; } = [];

    /// <summary>The ids from MEMBER_ID_REQUIRED that have not joined yet, with their deadlines.</summary>
    public List<(string Id, Instant End)> Invited { get; } = [];

    public SortedDictionary<TopicPartition, CommittedOffset> Offsets { get; } = [];

    /// <summary>The partitions with offsets of open transactions. Promise G9 checks this set.</summary>
    public IReadOnlyList<TopicPartition> Unstable { get; set; } = [];

    /// <summary>The <see cref="RecordText"/> that the log must have; null without a classic record.</summary>
    public string? Stored { get; set; }

    public bool AllowsConsumers => term.Image.FeatureLevel("group.version") > 0
        && term.Node.Values.InForce.List("group.coordinator.rebalance.protocols").Contains(Consumer);

    public bool Exists =>
        IsConsumer || Epoch > 0 || Phase != ClassicState.Empty || Invited.Count + Offsets.Count > 0;

    public string StateName =>
        !IsConsumer ? $"{Phase}"
        : Members.Count == 0 ? "Empty"
        : AssignmentEpoch < Epoch ? "Assigning"
        : Members.TrueForAll(one => (one.Has.Epoch, one.Has.State) == (Epoch, MemberState.Stable)) ? "Stable"
        : "Reconciling";

    /// <summary>All that the next coordinator must know of a classic group.</summary>
    public string RecordText => $"{Epoch} {SinceMs} {ProtocolType} {Protocol} {Leader} " + string.Join(
        ' ', Members.Select(it => (it.Id, it.Profile, it.MetadataOf(Protocol), ModelMember.Hex(it.Share))));

    private (bool, int, int, long, ClassicState, string?, (string?, string?)) Head =>
        (IsConsumer, Epoch, AssignmentEpoch, SinceMs, Phase, ProtocolType, (Protocol, Leader));

    public ModelGroup Copy(ClassicGroup live)
    {
        (Epoch, SinceMs, Phase) = (live.Generation, live.StateSinceMs, live.State);
        (ProtocolType, Protocol, Leader) = (live.ProtocolType, live.Protocol, live.Leader);
        Members.AddRange(live.Members.Select(ModelMember.Of));
        return this;
    }

    public ModelGroup Copy(IGroupMembers? live)
    {
        if (live is ConsumerMembers { Group: var group })
        {
            Become(isConsumer: true, group.Epoch, group.AssignedMs);
            AssignmentEpoch = group.AssignmentEpoch;
            Members.AddRange(group.Members.Select(member => ModelMember.Of(member, group)));
        }
        return live is ClassicMembers classic ? Copy(classic.Group) : this;
    }

    /// <summary>Resets all but the members and the offsets.</summary>
    public void Become(bool isConsumer, int epoch, long sinceMs)
    {
        (IsConsumer, Epoch, AssignmentEpoch, SinceMs) = (isConsumer, epoch, 0, sinceMs);
        (Phase, Protocol, Leader, Stored) = (ClassicState.Empty, null, null, null);
        ProtocolType = isConsumer ? Consumer : null;
        Invited.Clear();
    }

    public ModelMember? Find(string memberId) => Members.Find(one => one.Id == memberId);

    public ModelMember? HolderOf(string? instance) =>
        instance is null ? null : Members.Find(one => one.Profile.Instance == instance);

    /// <summary>Returns the error for a sender that is no member, or not the instance's holder.</summary>
    public ErrorCode Identify(string memberId, string? instance) =>
        (instance is null ? Find(memberId) : HolderOf(instance)) switch
        {
            null => ErrorCode.UnknownMemberId,
            var member => member.Id == memberId ? ErrorCode.None : ErrorCode.FencedInstanceId,
        };

    public void Renew(ModelMember member) =>
        member.SessionEnd = term.Now.PlusMs(member.Profile.SessionMs ?? Config("session.timeout.ms"));

    /// <summary>Returns a consumer.* setting of the group, within the broker's bounds.</summary>
    public long Config(string name)
    {
        var own = term.Image.Configs(new ConfigResource(ConfigResourceType.Group, id));
        var value = own.TryGetValue($"consumer.{name}", out var text)
            ? long.Parse(text, CultureInfo.InvariantCulture)
            : term.Setting($"group.consumer.{name}");
        value = Math.Min(value, term.Setting($"group.consumer.max.{name}"));
        return Math.Max(value, term.Setting($"group.consumer.min.{name}"));
    }

    /// <summary>Returns all partitions of those topics that exist.</summary>
    public IEnumerable<TopicIdPartition> PartitionsOf(IEnumerable<string> topics) => topics
        .Select(name => term.Image.Topic(name))
        .SelectMany(static it => it?.Partitions
            ?? [], static (it, one) => new TopicIdPartition(it!.Id, one.Index));

    public IEnumerable<TopicIdPartition> PartitionsOf(ConsumerProtocolAssignment share) =>
        share.AssignedPartitions.SelectMany(one => Resolve(one.Topic, one.Partitions));

    public IEnumerable<TopicIdPartition> OwnedIn(ConsumerProtocolSubscription subscription) =>
        subscription.OwnedPartitions.SelectMany(one => Resolve(one.Topic, one.Partitions));

    /// <summary>Returns the names of those partitions whose topics exist.</summary>
    public List<TopicPartition> NamesOf(IEnumerable<TopicIdPartition> partitions) =>
    [
        .. partitions.Order().Where(one => term.Image.Topic(one.Topic) is not null)
            .Select(one => new TopicPartition(term.Image.Topic(one.Topic)!.Name, one.Partition)),
    ];

    public void Require(bool holds, string otherwise) => term.Require(Contract, holds, otherwise);

    public void Same<T>(string what, T expected, T actual) => term.Same(Contract, what, expected, actual);

    public void SameItems<T>(string what, IEnumerable<T> expected, IEnumerable<T> actual) =>
        term.SameItems(Contract, what, expected, actual);

    /// <summary>Fails the run with the given promise if the coordinator has another state.</summary>
    public void Compare(string promise, Group? live)
    {
        var actual = new ModelGroup(id, term).Copy(live?.Members);
        term.SameItems(promise, "the members", MemberIds(), actual.MemberIds());
        term.Same(promise, "the group", Head, actual.Head);
        term.SameItems(promise, "the offsets", Offsets, live?.Offsets.All ?? []);
        term.Same(promise, "the group's existence", Exists, live is not null);
        foreach (var member in Members)
        {
            if (actual.Find(member.Id) is { } other && !member.IsSameAs(other))
            {
                term.Fail(promise, $"a member should be {member}, not {other}");
            }
        }
    }

    private IEnumerable<string> MemberIds() =>
        Members.Select(static it => it.Id).Order(StringComparer.Ordinal);

    private IEnumerable<TopicIdPartition> Resolve(string name, List<int> indexes) =>
        term.Image.Topic(name) is { } topic ? indexes.Select(i => new TopicIdPartition(topic.Id, i)) : [];
}
