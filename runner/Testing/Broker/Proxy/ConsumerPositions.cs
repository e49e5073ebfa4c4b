using System.Collections.Generic;
using System.Linq;
using System.Threading;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Testing;

/// <summary>Learns from the requests whether a group's member knows where to begin. Thread-safe.</summary>
/// <remarks>
/// A member without a committed offset and with auto.offset.reset=latest looks up the partition's end shortly
/// after its assignment, and never sees a record that is written in between. No coordinator knows of that
/// step. It shows as an OffsetFetch request for the partition, and then a ListOffsets response or the first
/// Fetch request of a connection, with the same client.id.
/// </remarks>
internal sealed class ConsumerPositions(RequestRules names)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<object, Connection> _connections = [];

    public bool IsKnown(string group, TopicPartition partition)
    {
        lock (_lock)
        {
            var lookups = _connections.Values.SelectMany(static it => it.Lookups)
                .Where(it => it.Key == (group, partition));
            return lookups.Any(static it => it.Value);
        }
    }

    /// <summary>
    /// Whether the member has at least taken the partition. One that has paused it never looks up a position,
    /// and one that seeks only fetches.
    /// </summary>
    public bool IsTaken(string group, TopicPartition partition, string clientId)
    {
        lock (_lock)
        {
            return _connections.Values.Any(it => it.Lookups.ContainsKey((group, partition))
                || ((it.ClientId ?? "") == clientId && it.Fetched.Contains(partition)));
        }
    }

    /// <summary>A Fetch request counts at once, because its response may wait for records.</summary>
    public void OnRequest(object connection, string? clientId, IRequest request)
    {
        lock (_lock)
        {
            _connections.TryAdd(connection, new(clientId));
            var own = _connections[connection];
            switch (request)
            {
                case OffsetFetchRequest fetch:
                    BeginLookups(own, fetch);
                    break;
                case FetchRequest:
                    EndLookups(clientId, [.. names.PartitionsOf(request).Where(own.Fetched.Add)]);
                    break;
                case LeaveGroupRequest or ConsumerGroupHeartbeatRequest { MemberEpoch: < 0 }:
                    own.Lookups.Clear();
                    break;
            }
        }
    }

    public void OnResponse(string? clientId, IResponse response)
    {
        if (response is ListOffsetsResponse found)
        {
            var partitions =
                from topic in found.Topics
                from one in topic.Partitions
                where one.ErrorCode == ErrorCode.None
                select new TopicPartition(topic.Name, one.PartitionIndex);
            lock (_lock)
            {
                EndLookups(clientId, [.. partitions]);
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

    private void BeginLookups(Connection own, OffsetFetchRequest request)
    {
        var topics = request.Groups
            .SelectMany(static group => group.Topics ?? [], (group, topic) =>
                (group.GroupId, Name: names.NameOf(topic.Name, topic.TopicId), topic.PartitionIndexes))
            .Concat(request.Topics?.Select(it => (request.GroupId, (string?)it.Name, it.PartitionIndexes))
                ?? []);
        foreach (var (group, topic, indexes) in topics)
        {
            // An application may ask for its committed offsets again, and then keeps its position.
            indexes.ForEach(index => own.Lookups.TryAdd((group, new(topic ?? "", index)), false));
        }
    }

    private void EndLookups(string? clientId, HashSet<TopicPartition> partitions)
    {
        foreach (var connection in _connections.Values.Where(it => it.ClientId == clientId))
        {
            foreach (var key in connection.Lookups.Keys.Where(it => partitions.Contains(it.Partition)))
            {
                connection.Lookups[key] = true;
            }
        }
    }

    private sealed record Connection(string? ClientId)
    {
        /// <summary>True once the position is known.</summary>
        public Dictionary<(string Group, TopicPartition Partition), bool> Lookups { get; } = [];

        public HashSet<TopicPartition> Fetched { get; } = [];
    }
}
