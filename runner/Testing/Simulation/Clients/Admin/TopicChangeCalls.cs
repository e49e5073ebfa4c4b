using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;
using EngineError = Testbed.Wire.ErrorCode;
using ErrorCode = Confluent.Kafka.ErrorCode;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>The calls of a simulated admin client that create, extend and delete topics.</summary>
internal static class TopicChangeCalls
{
    private const int PartitionsMax = 100_000;
    private const int BrokersMax = 10_000;

    public static Task CreateTopics(
        this AdminCalls calls, IEnumerable<TopicSpecification> topics, CreateTopicsOptions options)
    {
        var deadline = calls.Enter(options.RequestTimeout);
        var request = new CreateTopicsRequest
        {
            TimeoutMs = calls.OperationMs(options.OperationTimeout),
            ValidateOnly = options.ValidateOnly,
            Topics = [.. topics.Select(Creatable)],
        };
        var names = request.Topics.ConvertAll(static one => one.Name);
        return calls.Ask(names, request, deadline, (CreateTopicsResponse response) => Outcomes(
                names,
                request.TimeoutMs,
                response.Topics.Select(static one => (one.Name, one.ErrorCode, one.ErrorMessage)))
            .Select(static one => new CreateTopicReport { Topic = one.Topic, Error = one.Error })
            .OrThrow(static one => one.Error, static all => new CreateTopicsException(all)));
    }

    public static Task DeleteTopics(
        this AdminCalls calls, IEnumerable<string> topics, DeleteTopicsOptions options)
    {
        var deadline = calls.Enter(options.RequestTimeout);
        var timeoutMs = calls.OperationMs(options.OperationTimeout);
        var names = topics.Select(Arguments.Name).ToList();
        var request = new DeleteTopicsRequest { TimeoutMs = timeoutMs, TopicNames = names };
        calls.Link.Host.Cluster.OnDeletingTopic();
        return calls.Ask(names, request, deadline, (DeleteTopicsResponse response) => Outcomes(
                names,
                timeoutMs,
                response.Responses.Select(static one => (one.Name!, one.ErrorCode, one.ErrorMessage)))
            .Select(static one => new DeleteTopicReport { Topic = one.Topic, Error = one.Error })
            .OrThrow(static one => one.Error, static all => new DeleteTopicsException(all)));
    }

    public static Task CreatePartitions(
        this AdminCalls calls, IEnumerable<PartitionsSpecification> topics, CreatePartitionsOptions options)
    {
        var deadline = calls.Enter(options.RequestTimeout);
        var request = new CreatePartitionsRequest
        {
            TimeoutMs = calls.OperationMs(options.OperationTimeout),
            ValidateOnly = options.ValidateOnly,
        };
        foreach (var topic in topics.ToList())
        {
            request.Topics.Add(new()
            {
                Name = Arguments.Name(topic.Topic),
                Count = InRange(topic.IncreaseTo, nameof(topic.IncreaseTo), 1, PartitionsMax),
                Assignments = topic.ReplicaAssignments is [_, ..] ? [] : null,
            });
            topic.ReplicaAssignments?.ForEach(
                brokers => request.Topics[^1].Assignments!.Add(new() { BrokerIds = [.. brokers] }));
        }
        var names = request.Topics.ConvertAll(static one => one.Name);
        return calls.Ask(names, request, deadline, (CreatePartitionsResponse response) => Outcomes(
                names,
                request.TimeoutMs,
                response.Results.Select(static one => (one.Name, one.ErrorCode, one.ErrorMessage)))
            .Select(static one => new CreatePartitionsReport { Topic = one.Topic, Error = one.Error })
            .OrThrow(static one => one.Error, static all => new CreatePartitionsException(all)));
    }

    private static Task<TResult> Ask<T, TResult>(
        this AdminCalls calls, List<string> names, IRequest request, Instant deadline, Func<T, TResult> read)
        where T : class, IResponse<T> => names.Count == 0
            ? AdminCalls.Invalid<TResult>("Name one or more topics.")
            : calls.Ask(request, deadline, read);

    /// <summary>
    /// Orders the results as the request. A timeout is a success if the caller does not wait.
    /// </summary>
    private static IEnumerable<(string Topic, Error Error)> Outcomes(
        List<string> names,
        int timeoutMs,
        IEnumerable<(string Name, EngineError Code, string? Text)> results) =>
        results.OrderBy(one => names.IndexOf(one.Name)).Select(one => (
            one.Name,
            one.Code == EngineError.RequestTimedOut && timeoutMs <= 0
                ? Errors.None
                : one.Code.OfBroker(one.Text)));

    private static CreateTopicsRequestCreatableTopic Creatable(TopicSpecification topic)
    {
        if (topic is { ReplicationFactor: not -1, ReplicasAssignments: not null })
        {
            throw new ArgumentException(
                "ReplicasAssignments needs a ReplicationFactor of -1.", nameof(topic));
        }
        var wanted = new CreateTopicsRequestCreatableTopic
        {
            Name = Arguments.Name(topic.Name),
            NumPartitions = InRange(topic.NumPartitions, nameof(topic.NumPartitions), -1, PartitionsMax),
            ReplicationFactor =
                (short)InRange(topic.ReplicationFactor, nameof(topic.ReplicationFactor), -1, BrokersMax),
        };
        foreach (var (index, brokers) in topic.ReplicasAssignments ?? [])
        {
            if (topic.NumPartitions == -1 || index != wanted.Assignments.Count)
            {
                throw Errors.Invalid(
                    "ReplicasAssignments needs NumPartitions, and partitions in order from 0.");
            }
            wanted.Assignments.Add(new() { PartitionIndex = index, BrokerIds = [.. brokers] });
            wanted.NumPartitions = -1;
        }
        foreach (var (name, value) in topic.Configs ?? [])
        {
            wanted.Configs.Add(new() { Name = name, Value = value });
        }
        return wanted;
    }

    private static int InRange(int value, string name, int least, int most) => value >= least && value <= most
        ? value
        : throw Errors.Exception(ErrorCode.Unknown, $"{name} must be between {least} and {most}.");
}
