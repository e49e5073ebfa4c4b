using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Runner.Monitoring;

/// <summary>Reads OpenTelemetry's environment variables, without loading its packages.</summary>
public sealed class OtlpVariables(IReadOnlyDictionary<string, string> environment)
{
    /// <summary>True if an endpoint is set, unless a variable switches the metrics off.</summary>
    public bool ExportsMetrics =>
        IsOtlp("OTEL_METRICS_EXPORTER", byDefault: OfMetrics("ENDPOINT") is not null);

    /// <summary>True only on explicit request, because a span for each request is costly.</summary>
    public bool ExportsTraces =>
        IsOtlp("OTEL_TRACES_EXPORTER", byDefault: Find("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT") is not null);

    /// <summary>gRPC is the default of OpenTelemetry's exporter for .NET.</summary>
    public bool IsGrpc => OfMetrics("PROTOCOL") != "http/protobuf";

    /// <summary>The URL to which metrics are posted.</summary>
    /// <exception cref="CommandException">The endpoint is not a URL.</exception>
    public Uri MetricsUrl
    {
        get
        {
            var endpoint = OfMetrics("ENDPOINT") ?? $"http://localhost:{(IsGrpc ? 4317 : 4318)}";
            var text = IsGrpc
                ? $"{endpoint.TrimEnd('/')}/opentelemetry.proto.collector.metrics.v1.MetricsService/Export"
                : Find("OTEL_EXPORTER_OTLP_METRICS_ENDPOINT") ?? $"{endpoint.TrimEnd('/')}/v1/metrics";
            return Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https"
                ? url
                : throw new CommandException(
                    "OTEL_EXPORTER_OTLP_ENDPOINT must start with http:// or https://", ExitCode.Usage);
        }
    }

    public IEnumerable<(string Name, string Value)> Headers =>
        from pair in OfMetrics("HEADERS")?.Split(',') ?? []
        let parts = pair.Split('=', 2, StringSplitOptions.TrimEntries)
        where parts.Length == 2
        select (parts[0], Uri.UnescapeDataString(parts[1]));

    private bool IsOtlp(string variable, bool byDefault) =>
        !string.Equals(Find("OTEL_SDK_DISABLED"), "true", StringComparison.OrdinalIgnoreCase)
        && (Find(variable)?.Split(',', StringSplitOptions.TrimEntries).Contains("otlp") ?? byDefault);

    private string? OfMetrics(string name) =>
        Find($"OTEL_EXPORTER_OTLP_METRICS_{name}") ?? Find($"OTEL_EXPORTER_OTLP_{name}");

    private string? Find(string variable) =>
        environment.GetValueOrDefault(variable)?.Trim() is { Length: > 0 } value ? value : null;
}
