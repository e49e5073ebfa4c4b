using System.Net.Http;
using System.Runtime.CompilerServices;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Http;

/// <summary>
/// Stores the handlers' properties for metrics and tracing. A program has its own copies of their types,
/// which the real properties would not accept.
/// </summary>
internal static class HttpDiagnosticsShims
{
    private static readonly ConditionalWeakTable<HttpMessageHandler, StrongBox<object?>> Meters = [];
    private static readonly ConditionalWeakTable<HttpMessageHandler, StrongBox<object?>> Propagators = [];

    [Replaces(typeof(HttpClientHandler))]
    public static object? get_MeterFactory(HttpClientHandler self) =>
        Meters.GetOrCreateValue(self).Value;

    [Replaces(typeof(HttpClientHandler))]
    public static void set_MeterFactory(HttpClientHandler self, object? value) =>
        Meters.GetOrCreateValue(self).Value = value;

    [Replaces(typeof(SocketsHttpHandler))]
    public static object? get_MeterFactory(SocketsHttpHandler self) =>
        Meters.GetOrCreateValue(self).Value;

    [Replaces(typeof(SocketsHttpHandler))]
    public static void set_MeterFactory(SocketsHttpHandler self, object? value) =>
        Meters.GetOrCreateValue(self).Value = value;

    [Replaces(typeof(SocketsHttpHandler))]
    public static object? get_ActivityHeadersPropagator(SocketsHttpHandler self) =>
        Propagators.GetOrCreateValue(self).Value;

    [Replaces(typeof(SocketsHttpHandler))]
    public static void set_ActivityHeadersPropagator(SocketsHttpHandler self, object? value) =>
        Propagators.GetOrCreateValue(self).Value = value;
}
