using System.Reflection;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Connects the channels of Grpc.Net.Client to the simulated network.</summary>
internal static class GrpcShims
{
    private const string Balancer = "Grpc.Net.Client.Balancer.Internal";

    /// <summary>
    /// A default channel opens a socket to watch its server. It gets the transport of channels with a custom
    /// handler instead, which leaves all connections to HTTP.
    /// </summary>
    [Intercepts($"{Balancer}.ISubchannelTransportFactory::Create")]
    public static object? CreateTransport(MethodBase method, object? self, object?[] arguments) =>
        method.Module.Assembly.GetType($"{Balancer}.PassiveSubchannelTransport") is { } passive
            ? passive.New(arguments)
            : method.Invoke(self, BindingFlags.DoNotWrapExceptions, null, arguments, null);
}
