using System.Linq;
using Testbed.Tests.Engine.Node;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Tests.Sim.Groups;

/// <summary>A consumer of topic t by the classic protocol, which does what a test tells it to.</summary>
internal sealed class RawMember(string group)
{
    private const short JoinVersion = 5;
    private const short SyncVersion = 3;

    private RawClient _client = null!;

    /// <summary>Of the last generation that it has joined.</summary>
    public JoinGroupResponse Joined { get; private set; } = new();

    public string Id => Joined.MemberId;

    /// <summary>Sends JoinGroup for the next generation with the member's current id.</summary>
    public void Join(RawClient coordinator)
    {
        _client = coordinator;
        var request = new JoinGroupRequest
        {
            GroupId = group,
            MemberId = Id,
            SessionTimeoutMs = 60_000,
            RebalanceTimeoutMs = 60_000,
            ProtocolType = "consumer",
            Protocols = [new() { Name = "range", Metadata = OfTopic([]) }],
        };
        _client.Send(request, JoinVersion, _client.Answers.Count);
    }

    /// <summary>Whether it is in a generation now. Asks again where it is told to.</summary>
    public bool HasJoined()
    {
        if (_client.Answers.Count == 0)
        {
            return false;
        }
        Joined = _client.Read<JoinGroupResponse>(_client.Answers.Count - 1, JoinVersion);
        if (Joined.ErrorCode is ErrorCode.MemberIdRequired or ErrorCode.UnknownMemberId)
        {
            _client.Answers.Clear();
            Join(_client);
        }
        return Joined.ErrorCode == ErrorCode.None;
    }

    /// <summary>Asks another coordinator for its part.</summary>
    public void Sync(RawClient coordinator)
    {
        _client = coordinator;
        Sync();
    }

    /// <summary>Asks for its part. The leader gives each member one partition, in their order.</summary>
    public void Sync()
    {
        _client.Answers.Clear();
        var request = new SyncGroupRequest
        {
            GroupId = group,
            GenerationId = Joined.GenerationId,
            MemberId = Id,
            Assignments =
            [
                .. Joined.Members.Select(static (member, index) => new SyncGroupRequestAssignment
                {
                    MemberId = member.MemberId,
                    Assignment = OfPartition(index),
                }),
            ],
        };
        _client.Send(request, SyncVersion, 0);
    }

    /// <summary>Null until it is told.</summary>
    public int? Partition => _client.Answers.Count > 0
        ? _client.Read<SyncGroupResponse>(0, SyncVersion).Assignment.Span[^5]
        : null;

    /// <summary>As members write to each other that they read the topic.</summary>
    public static byte[] OfTopic(byte[] partitions) =>
        [0, 0, 0, 0, 0, 1, 0, 1, (byte)'t', .. partitions, 255, 255, 255, 255];

    /// <summary>As a leader tells a member that it is to read one partition of the topic.</summary>
    public static byte[] OfPartition(int partition) => OfTopic([0, 0, 0, 1, 0, 0, 0, (byte)partition]);
}
