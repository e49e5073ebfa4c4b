using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Diagnostics.Metrics;
using System.Linq;
using Testbed.Log;

namespace Testbed.Server.Monitoring;

/// <summary>The instruments for the requests to the object store. Only the shard's thread counts.</summary>
internal sealed class StoreMeters
{
    private readonly ConcurrentDictionary<string, (long Bytes, long Errors)> _byOperation = new();
    private volatile Histogram<double>? _duration;

    public void AddTo(Meter meter)
    {
        _duration = meter.CreateHistogram(
            "testbed.store.duration.seconds",
            description: "Time of a request to the object store.",
            advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.01, 0.025, 0.1, 1, 10] });
        meter.CreateObservableCounter(
            "testbed.store.bytes",
            () => _byOperation.Select(static it => NodeMeters.Of(it.Value.Bytes, ("operation", it.Key))),
            description: "Bytes from and to the object store.");
        meter.CreateObservableCounter(
            "testbed.store.errors",
            () => _byOperation.Select(static it => NodeMeters.Of(it.Value.Errors, ("operation", it.Key))),
            description: "Failed requests to the object store.");
    }

    public void OnEnded(in StoreRequestEnded request)
    {
        var (bytes, errors) = _byOperation.GetValueOrDefault(request.Operation);
        _byOperation[request.Operation] = (bytes + request.Bytes, errors + (request.Problem is null ? 0 : 1));
        _duration?.Record(
            request.DurationMs / 1000.0, new KeyValuePair<string, object?>("operation", request.Operation));
    }
}
