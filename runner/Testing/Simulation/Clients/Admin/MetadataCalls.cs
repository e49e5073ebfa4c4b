using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading.Tasks;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Testbed.Wire.Messages;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>The calls of a simulated client that describe the cluster and its topics.</summary>
internal static class MetadataCalls
{
    /// <summary>Builds a request for these topics, or for all if null. It creates no topic.</summary>
    public static MetadataRequest RequestFor(IEnumerable<string>? topics) => new()
    {
        Topics = topics?.Select(static name => new MetadataRequestTopic { Name = name }).ToList(),
        AllowAutoTopicCreation = false,
    };

    public static Metadata GetMetadata(this AdminCalls calls, string? topic, TimeSpan timeout)
    {
        var deadline = calls.Link.Enter(timeout);
        var request = RequestFor(topic is null ? null : [topic]);
        request.AllowAutoTopicCreation = topic is not null
            && calls.Link.Cluster.Options.AllowAutoTopicCreation;
        var reply = calls.Link.Process.Call(() => calls.ToAny<MetadataResponse>(request, deadline));
        reply.Error.ThrowIfFailed();
        var brokers =
            reply.Response!.Brokers.ConvertAll(
                static one => new BrokerMetadata(one.NodeId, one.Host, one.Port));
        var topics = reply.Response.Topics.ConvertAll(static found => new TopicMetadata(
            found.Name,
            found.Partitions.ConvertAll(static one => new PartitionMetadata(
                one.PartitionIndex,
                one.LeaderId,
                [.. one.ReplicaNodes],
                [.. one.IsrNodes],
                one.ErrorCode.OfBroker())),
            found.ErrorCode.OfBroker()));
        return brokers is [var first, ..]
            ? new Metadata(brokers, topics, first.BrokerId, $"{first.Host}:{first.Port}/{first.BrokerId}")
            : throw Errors.Exception(ErrorCode.Local_Partial, "The broker knows no running broker yet.");
    }

    public static Task<DescribeTopicsResult> DescribeTopics(
        this AdminCalls calls, TopicCollection topics, DescribeTopicsOptions options)
    {
        var names = NamesOf(topics).Select(Arguments.Name).ToList();
        var deadline = calls.Enter(options.RequestTimeout);
        if (names.HasDuplicates() || names.Contains(""))
        {
            return AdminCalls.Invalid<DescribeTopicsResult>("Topic names must be different and not empty.");
        }
        var request = RequestFor(names);
        request.IncludeTopicAuthorizedOperations = options.IncludeAuthorizedOperations;
        return calls.Ask(request, deadline, (MetadataResponse response) => new DescribeTopicsResult
        {
            TopicDescriptions = response.Topics
                .OrderBy(one => names.IndexOf(one.Name!))
                .Select(one => Description(one, response))
                .OrThrow(
                    static one => one.Error,
                    static all => new DescribeTopicsException(new() { TopicDescriptions = all })),
        });
    }

    public static Task<DescribeClusterResult> DescribeCluster(
        this AdminCalls calls, DescribeClusterOptions options)
    {
        var deadline = calls.Enter(options.RequestTimeout);
        var request = RequestFor([]);
        request.IncludeClusterAuthorizedOperations = options.IncludeAuthorizedOperations;
        return calls.Ask(request, deadline, static (MetadataResponse response) => new DescribeClusterResult
        {
            ClusterId = response.ClusterId,
            Controller = NodeOf(response.ControllerId, response),
            Nodes = response.Brokers.ConvertAll(one => NodeOf(one.NodeId, response)),
            AuthorizedOperations = AdminCalls.Operations(response.ClusterAuthorizedOperations),
        });
    }

    private static TopicDescription Description(MetadataResponseTopic topic, MetadataResponse response) =>
        new()
        {
            Name = topic.Name,
            TopicId = new Uuid(unchecked((long)topic.TopicId.High), unchecked((long)topic.TopicId.Low)),
            Error = topic.ErrorCode.OfBroker(),
            IsInternal = topic.IsInternal,
            AuthorizedOperations = AdminCalls.Operations(topic.TopicAuthorizedOperations),
            Partitions = topic.Partitions.ConvertAll(one => new TopicPartitionInfo
            {
                Partition = one.PartitionIndex,
                Leader = NodeOf(one.LeaderId, response),
                Replicas = one.ReplicaNodes.ConvertAll(id => NodeOf(id, response)),
                ISR = one.IsrNodes.ConvertAll(id => NodeOf(id, response)),
            }),
        };

    private static Confluent.Kafka.Node? NodeOf(int id, MetadataResponse response)
    {
        var broker = response.Brokers.Find(one => one.NodeId == id);
        return id < 0
            ? null
            : new() { Id = id, Host = broker?.Host, Port = broker?.Port ?? 0, Rack = broker?.Rack };
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Topics")]
    private static extern IEnumerable<string> NamesOf(TopicCollection topics);
}
