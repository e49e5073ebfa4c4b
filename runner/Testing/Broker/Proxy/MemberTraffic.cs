using System.Collections.Generic;
using System.Linq;
using System.Threading;
using Testbed.Client;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Testing;

/// <summary>Learns from the requests what a coordinator does not tell about a member. Thread-safe.</summary>
/// <remarks>
/// A coordinator keeps a dead member until its session ends, but its connections close at once. And a member
/// of librdkafka joins only with those of its topics that exist. The others show in its Metadata requests,
/// which name all of its topics together.
/// </remarks>
internal sealed class MemberTraffic
{
    private readonly Lock _lock = new();
    private readonly Dictionary<object, Connection> _connections = [];

    public bool IsConnected(GroupMemberDescription member)
    {
        lock (_lock)
        {
            return _connections.Values.Any(it => it.Members.ContainsKey(member.Id));
        }
    }

    /// <summary>Returns the topics that the member subscribes to, as far as its requests show them.</summary>
    public List<string> TopicsOf(GroupMemberDescription member)
    {
        lock (_lock)
        {
            var joined = _connections.Values.SelectMany(it => it.Members.GetValueOrDefault(member.Id) ?? []);
            var missed = _connections.Values
                .Where(it => (it.ClientId ?? "") == member.ClientId)
                .Where(it => member.Assignment.Any(partition => it.Found.Contains(partition.Topic)))
                .SelectMany(static it => it.Missed);
            return [.. joined.Union(missed)];
        }
    }

    public void OnResponse(object connection, string? clientId, IRequest request, IResponse response)
    {
        lock (_lock)
        {
            _connections.TryAdd(connection, new(clientId));
            var own = _connections[connection];
            switch (request, response)
            {
                case (JoinGroupRequest { Protocols: [var first, ..] }, JoinGroupResponse joined):
                    var subscription = ConsumerProtocol.ReadSubscription("", null, first.Metadata);
                    own.Add(joined.MemberId, subscription?.Topics);
                    break;
                case (HeartbeatRequest beat, _):
                    own.Add(beat.MemberId, null);
                    break;
                case (ConsumerGroupHeartbeatRequest beat, ConsumerGroupHeartbeatResponse answer):
                    own.Add(answer.MemberId ?? beat.MemberId, beat.SubscribedTopicNames);
                    break;
                case (ShareGroupHeartbeatRequest beat, _):
                    own.Add(beat.MemberId, beat.SubscribedTopicNames);
                    break;
                case (StreamsGroupHeartbeatRequest beat, _):
                    own.Add(beat.MemberId, null);
                    break;
                case (MetadataRequest { AllowAutoTopicCreation: false }, MetadataResponse metadata):
                    own.OnMetadata(metadata);
                    break;
            }
        }
    }

    public void OnClosed(object connection)
    {
        lock (_lock)
        {
            _connections.Remove(connection);
        }
    }

    private sealed record Connection(string? ClientId)
    {
        /// <summary>The subscribed topics, by member id.</summary>
        public Dictionary<string, IReadOnlyList<string>> Members { get; } = [];

        /// <summary>The missing topics of the latest Metadata response that had any.</summary>
        public List<string> Missed { get; private set; } = [];

        /// <summary>The other topics of that response.</summary>
        public List<string> Found { get; private set; } = [];

        /// <param name="member">The member's id.</param>
        /// <param name="topics">Null if the request does not change them.</param>
        public void Add(string member, IReadOnlyList<string>? topics) =>
            Members[member] = topics ?? Members.GetValueOrDefault(member) ?? [];

        public void OnMetadata(MetadataResponse metadata)
        {
            var names = metadata.Topics.ToLookup(
                static it => it.ErrorCode == ErrorCode.UnknownTopicOrPartition, static it => it.Name ?? "");
            if (names.Contains(true))
            {
                (Missed, Found) = ([.. names[true]], [.. names[false]]);
            }
        }
    }
}
