using System;
using System.Net;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Http;

/// <summary>
/// Accepts and drops what telemetry exporters send. Their requests meet no faults, and are no sign of work.
/// They do not appear under "What happened" either.
/// </summary>
internal static class TelemetrySink
{
    private const string OtlpGrpc = "*/opentelemetry.proto.collector.*/Export";
    private const string OtlpHttp = "*/v1/traces|*/v1/metrics|*/v1/logs";
    private const string Seq = "*/ingest/clef|*/api/events/raw";
    private const string Insights = "/v2/track|/v2.1/track";
    private const string LiveMetrics = "/QuickPulseService.svc/*";

    /// <summary>Exporters ask for the application's id, and whether they run on a machine of Azure.</summary>
    private const string Lookups = "/api/profiles/*/appId|/metadata/instance|/metadata/instance/compute";

    private const int EmptyGrpcMessageBytes = 5;

    // An exporter may send without a pause, so an answer must let time pass.
    private static readonly TimeSpan AnswerTime = TimeSpan.FromMilliseconds(1);

    /// <summary>A fake or a service with the request's address wins.</summary>
    public static bool Takes(ProcessHost caller, HttpRequestMessage request) =>
        IsTelemetry(request) && !HttpRoutes.Of(caller.Parts).HasServer(caller, request.RequestUri!);

    public static async Task<HttpResponseMessage> Answer(
        ProcessHost caller, HttpRequestMessage request, CancellationToken cancellation)
    {
        await Task.Delay(AnswerTime, caller.Time, cancellation);
        var response = new HttpResponseMessage { RequestMessage = request, Version = request.Version };
        if (HasPath(request, OtlpGrpc))
        {
            response.Content = new ByteArrayContent(new byte[EmptyGrpcMessageBytes]);
            response.Content.Headers.ContentType = new("application/grpc");
            response.TrailingHeaders.Add("grpc-status", "0");
        }
        else if (HasPath(request, Seq))
        {
            (response.StatusCode, response.Content) = (HttpStatusCode.Created, new StringContent("{}"));
        }
        else if (HasPath(request, LiveMetrics))
        {
            response.Headers.Add("x-ms-qps-subscribed", "false");
        }
        else if (HasPath(request, Lookups))
        {
            response.StatusCode = HttpStatusCode.NotFound;
        }
        return response;
    }

    private static bool IsTelemetry(HttpRequestMessage request) =>
        HasPath(request, $"{OtlpGrpc}|{Seq}|{Insights}|{LiveMetrics}|{Lookups}")
        || (request.Content?.Headers.ContentType?.MediaType == "application/x-protobuf"
            && (HasPath(request, OtlpHttp)
                || Wildcards.Match("*OTel-OTLP-Exporter*", $"{request.Headers.UserAgent}")));

    private static bool HasPath(HttpRequestMessage request, string patterns) =>
        Wildcards.Match(patterns, request.RequestUri!.AbsolutePath);
}
