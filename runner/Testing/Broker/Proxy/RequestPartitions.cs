using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Testing;

/// <summary>
/// Lists and removes the partitions of a request. To fail one partition, a proxy takes it out of the request,
/// lets the broker handle the others, and adds the error to the response.
/// </summary>
internal static class RequestPartitions
{
    public const string Apis = "Produce, Fetch, ListOffsets, OffsetCommit and TxnOffsetCommit";

    public static bool AreNamedBy(ApiKey api) => api
        is ApiKey.Produce or ApiKey.Fetch or ApiKey.ListOffsets
        or ApiKey.OffsetCommit or ApiKey.TxnOffsetCommit;

    public static List<NamedPartition> Of(IRequest request)
    {
        var all = new List<NamedPartition>();
        Keep(request, partition =>
        {
            all.Add(partition);
            return true;
        });
        return all;
    }

    /// <summary>Removes all other partitions, and the topics that thereby lose their last one.</summary>
    public static void Keep(IRequest request, Predicate<NamedPartition> isKept)
    {
        switch (request)
        {
            case ProduceRequest it:
                Filter(it.TopicData, t => t.PartitionData, (t, p) => new(t.Name, t.TopicId, p.Index));
                break;
            case FetchRequest it:
                Filter(it.Topics, t => t.Partitions, (t, p) => new(t.Topic, t.TopicId, p.Partition));
                break;
            case ListOffsetsRequest it:
                Filter(it.Topics, t => t.Partitions, (t, p) => new(t.Name, default, p.PartitionIndex));
                break;
            case OffsetCommitRequest it:
                Filter(it.Topics, t => t.Partitions, (t, p) => new(t.Name, t.TopicId, p.PartitionIndex));
                break;
            case TxnOffsetCommitRequest it:
                Filter(it.Topics, t => t.Partitions, (t, p) => new(t.Name, default, p.PartitionIndex));
                break;
        }

        void Filter<TTopic, TPartition>(
            List<TTopic> topics,
            Func<TTopic, List<TPartition>> partitionsOf,
            Func<TTopic, TPartition, NamedPartition> nameOf) =>
            topics.RemoveAll(topic =>
                partitionsOf(topic).RemoveAll(partition => !isKept(nameOf(topic, partition))) > 0
                && partitionsOf(topic).Count == 0);
    }

    /// <summary>Adds the partitions of another response to the same API.</summary>
    public static void Merge(IResponse response, IResponse other)
    {
        switch (response, other)
        {
            case (ProduceResponse it, ProduceResponse more):
                Add(it.Responses, more.Responses, t => (t.Name, t.TopicId), t => t.PartitionResponses);
                break;
            case (FetchResponse it, FetchResponse more):
                Add(it.Responses, more.Responses, t => (t.Topic, t.TopicId), t => t.Partitions);
                break;
            case (ListOffsetsResponse it, ListOffsetsResponse more):
                Add(it.Topics, more.Topics, t => (t.Name, default), t => t.Partitions);
                break;
            case (OffsetCommitResponse it, OffsetCommitResponse more):
                Add(it.Topics, more.Topics, t => (t.Name, t.TopicId), t => t.Partitions);
                break;
            case (TxnOffsetCommitResponse it, TxnOffsetCommitResponse more):
                Add(it.Topics, more.Topics, t => (t.Name, default), t => t.Partitions);
                break;
        }
    }

    private static void Add<TTopic, TPartition>(
        List<TTopic> topics,
        List<TTopic> more,
        Func<TTopic, (string? Name, Uuid Id)> keyOf,
        Func<TTopic, List<TPartition>> partitionsOf)
    {
        foreach (var topic in more)
        {
            if (topics.Find(it => keyOf(it) == keyOf(topic)) is { } known)
            {
                partitionsOf(known).AddRange(partitionsOf(topic));
            }
            else
            {
                topics.Add(topic);
            }
        }
    }
}

/// <summary>A partition in a request. Its topic has a name or an id, depending on the version.</summary>
internal readonly record struct NamedPartition(string? Topic, Uuid TopicId, int Index);
