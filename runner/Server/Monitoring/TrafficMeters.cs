using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Linq;
using System.Runtime.CompilerServices;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Authorization;
using Testbed.Node.Controller;
using Testbed.Node.Metadata;
using Testbed.Node.Registry;
using Testbed.Node.Serving;
using Testbed.Wire;

namespace Testbed.Server.Monitoring;

/// <summary>
/// The instruments that count a node's trace events, and the spans of its requests. Only the shard's thread
/// writes the counts.
/// </summary>
internal sealed class TrafficMeters
{
    private const string Topics = "kafka.server.brokertopicmetrics.";

    private readonly ConcurrentDictionary<string, TopicTraffic> _topics = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, StrongBox<long>> _requests = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(ApiKey, ErrorCode), StrongBox<long>> _errors = new();
    private readonly ConcurrentDictionary<int, StrongBox<long>> _registryStatuses = new();
    private readonly ShareMeters _shares = new();
    private readonly StoreMeters _store = new();
    private volatile Histogram<double>? _duration;
    private (string? Name, StrongBox<long> Count) _lastRequest;    // saves most lookups in _requests
    private TopicTraffic? _lastTopic;    // saves most lookups in _topics
    private long _replicatedBytes;
    private long _leaderChanges;
    private long _isrShrinks;
    private long _refusedLogins;
    private long _refusedRequests;
    private long _denials;

    /// <summary>The source of one span for each request.</summary>
    public static ActivitySource Spans => field ??= new(NodeMeters.Name);

    public void AddTo(Meter meter)
    {
        _shares.AddTo(meter);
        _store.AddTo(meter);
        _duration = meter.CreateHistogram(
            "testbed.request.duration.seconds",
            description: "Time from the start of a request to its response, with waits.",
            advice: new InstrumentAdvice<double>
            {
                HistogramBucketBoundaries =
                    [0.0001, 0.00025, 0.001, 0.0025, 0.01, 0.025, 0.1, 0.25, 1, 2.5, 10],
            });
        OfTopics("messagesin", "Records that producers have written.", static it => it.Records);
        OfTopics("bytesin", "Bytes that producers have written.", static it => it.BytesIn);
        OfTopics("bytesout", "Bytes that consumers have fetched.", static it => it.BytesOut);
        Count(Topics + "replicationbytesout", "Bytes that followers have fetched.", () => _replicatedBytes);
        Count("testbed.leader.changes", "Leader changes that this controller made.", () => _leaderChanges);
        Count("testbed.isr.shrinks", "ISR shrinks that this controller made.", () => _isrShrinks);
        Count("testbed.logins.refused", "Connections that were turned away.", () => _refusedLogins);
        Count("testbed.requests.refused", "Requests that a limit has refused.", () => _refusedRequests);
        Count("testbed.operations.denied", "Operations that the authorizer has denied.", () => _denials);
        meter.CreateObservableCounter(
            "kafka.network.requestmetrics.requests",
            () => _requests.Select(static it => NodeMeters.Of(it.Value.Value, ("request", it.Key))),
            description: "Requests that were answered.");
        meter.CreateObservableCounter(
            "testbed.partition.errors",
            () => _errors.Select(static it => NodeMeters.Of(
                it.Value.Value, ("request", $"{it.Key.Item1}"), ("error", it.Key.Item2.KafkaName()))),
            description: "Errors for partitions in responses to Produce and Fetch.");
        meter.CreateObservableCounter(
            "testbed.registry.requests",
            () => _registryStatuses.Select(it => NodeMeters.Of(it.Value.Value, ("status", $"{it.Key}"))),
            description: "Requests that the schema registry has answered.");

        void Count(string name, string text, Func<long> read) =>
            meter.CreateObservableCounter(name, read, description: text);

        void OfTopics(string name, string text, Func<TopicTraffic, long> read) =>
            meter.CreateObservableCounter(
                Topics + name,
                () => _topics.Select(it => NodeMeters.Of(read(it.Value), ("topic", it.Key))),
                description: text);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]    // only one case remains for each type
    public void OnEvent<T>(in T happened)
        where T : struct, ITraceEvent
    {
        _shares.OnEvent(happened);
        switch (happened)
        {
            case RequestAnswered it:
                OnAnswered(it);
                break;
            case RecordsProduced it:
                var traffic = TrafficOf(it.Topic);
                traffic.Records += it.Count;
                traffic.BytesIn += it.Bytes;
                break;
            case RecordsFetched { IsByFollower: true } it:
                _replicatedBytes += it.Bytes;
                break;
            case RecordsFetched it:
                TrafficOf(it.Topic).BytesOut += it.Bytes;
                break;
            case PartitionRefused it:
                _errors.GetOrAdd((it.Api, it.Error), static _ => new()).Value++;
                break;
            case PartitionChanged { Before: { } before } it:
                _leaderChanges += it.HasNewLeader ? 1 : 0;
                _isrShrinks += it.After.Isr.Count < before.Isr.Count ? 1 : 0;
                break;
            case RegistryResponded it:
                _registryStatuses.GetOrAdd(it.Status, static _ => new()).Value++;
                break;
            case StoreRequestEnded it:
                _store.OnEnded(it);
                break;
            case LoginRefused:
                _refusedLogins++;
                break;
            case RequestRefused:
                _refusedRequests++;
                break;
            case AccessDenied:
                _denials++;
                break;
        }
    }

    public void ForgetDeletedTopics(MetadataImage image)
    {
        foreach (var (topic, traffic) in _topics.Where(it => image.Topic(it.Key) is null))
        {
            _topics.TryRemove(topic, out _);
            traffic.Topic = null;
        }
    }

    private TopicTraffic TrafficOf(string topic) => _lastTopic?.Topic == topic
        ? _lastTopic
        : _lastTopic = _topics.GetOrAdd(topic, static it => new() { Topic = it });

    private void OnAnswered(in RequestAnswered it)
    {
        var name = it.Head.Api.Key != ApiKey.Fetch ? it.Head.Api.Name
            : it.IsOfController ? "FetchMetadata"
            : it.IsOfFollower ? "FetchFollower"
            : "FetchConsumer";
        var took = TimeSpan.FromTicks(it.Ticks);
        if (name != _lastRequest.Name)
        {
            _lastRequest = (name, _requests.GetOrAdd(name, static _ => new()));
        }
        _lastRequest.Count.Value++;
        _duration?.Record(took.TotalSeconds, new KeyValuePair<string, object?>("request", name));
        if (Spans.HasListeners())
        {
            using var span = Spans.StartActivity(
                name, ActivityKind.Server, default(ActivityContext), startTime: DateTimeOffset.UtcNow - took);
            span?.SetTag("messaging.system", "kafka")
                .SetTag("messaging.client.id", it.Head.ClientId)
                .SetTag("client.address", it.From.Host);
        }
    }

    private sealed class TopicTraffic
    {
        /// <summary>Null once the topic is deleted.</summary>
        public string? Topic { get; set; }

        public long Records { get; set; }

        public long BytesIn { get; set; }

        public long BytesOut { get; set; }
    }
}
