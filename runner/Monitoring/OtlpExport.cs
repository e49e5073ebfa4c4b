using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using Testbed.Foundation;

namespace Testbed.Runner.Monitoring;

/// <summary>Exports a node's metrics, its spans and the metrics of its clients by OTLP.</summary>
internal sealed class OtlpExport : IDisposable
{
    private const int SeriesMax = 50_000;

    private readonly List<IDisposable> _parts = [];

    private OtlpExport(OtlpVariables variables, NodeId node, NodeMonitor monitor, ILogger logger)
    {
        var resource = ResourceBuilder.CreateEmpty()
            .AddService("testbed", serviceVersion: ProgramVersion.Text, serviceInstanceId: $"{node}")
            .AddTelemetrySdk()
            .AddEnvironmentVariableDetector();
        var meters = monitor.Meters;
        _parts.Add(new OtlpFailures(logger));
        if (variables.ExportsMetrics)
        {
            _parts.Add(Sdk.CreateMeterProviderBuilder()
                .SetResourceBuilder(resource)
                .AddMeter(meters.Meter.Name)
                .AddView(static it => IsOfTopics(it.Name) ? new() { CardinalityLimit = SeriesMax } : null)
                .AddOtlpExporter()
                .Build());
            var forwarder = new ClientMetricsForwarder(variables, node, logger);
            _parts.Add(forwarder);
            monitor.OnClientMetrics = forwarder.Add;
        }
        if (variables.ExportsTraces)
        {
            _parts.Add(Sdk.CreateTracerProviderBuilder()
                .SetResourceBuilder(resource)
                .AddSource(TrafficMeters.Spans.Name)
                .AddOtlpExporter()
                .Build());
        }
    }

    /// <summary>Starts the export. Call it only if the variables ask for it, because it is costly.</summary>
    public static IDisposable Start(
        OtlpVariables variables, NodeId node, NodeMonitor monitor, ILogger logger) =>
        new OtlpExport(variables, node, monitor, logger);

    public void Dispose() => Enumerable.Reverse(_parts).ToList().ForEach(static part => part.Dispose());

    private static bool IsOfTopics(string instrument) =>
        instrument.Contains("topic", StringComparison.Ordinal)
        || instrument.StartsWith("kafka.log.log.", StringComparison.Ordinal)
        || instrument.StartsWith("kafka.consumergroup.", StringComparison.Ordinal);
}
