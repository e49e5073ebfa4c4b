using System;
using System.Collections;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Reflection;
using System.Threading.Tasks;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Matching;
using Testbed.Testing.Simulation.Programs;
using Testbed.Testing.Simulation.Servers;

namespace Testbed.Testing.Simulation.Sockets;

/// <summary>
/// Lets MongoDB.Driver accept the bridge for any connection string. The driver checks passwords, set names
/// and members itself, and never sends them, so the bridge cannot answer as it expects.
/// </summary>
internal static class MongoDriverShims
{
    private const string Settings = "MongoDB.Driver.Core.Configuration.ClusterSettings";
    private const int DefaultConnecting = 2;
    private const int DefaultPoolSize = 100;

    [Intercepts("MongoDB.Driver.*.AuthenticationHelper::Authenticate|AuthenticateAsync")]
    public static object? WithAnyLogin(MethodBase method, object? self, object?[] arguments) =>
        Task.CompletedTask;

    [FiltersResult($"{Settings}::get_ReplicaSetName")]
    public static string? WithAnySet(string? name) => name is null ? null : MongoLauncher.SetName;

    [FiltersResult($"{Settings}::get_EndPoints")]
    public static IReadOnlyList<EndPoint> FirstMember(IReadOnlyList<EndPoint> members) =>
        [.. members.Take(1)];

    [FiltersArgument("readPreference", "MongoDB.Driver.*.ReadPreferenceServerSelector::.ctor")]
    public static object? FromPrimary(object? preference) =>
        preference?.GetType().GetProperty("Primary")!.GetValue(null);

    /// <summary>
    /// By default, a pool opens two connections at once. Each free one then wakes all waiting calls with an
    /// exception, so a hundred concurrent calls would cost thousands of turns.
    /// </summary>
    [FiltersResult("MongoDB.Driver.Core.Configuration.ConnectionPoolSettings::get_MaxConnecting")]
    public static int ConnectAtOnce(int count) => count == DefaultConnecting ? DefaultPoolSize : count;

    /// <summary>Older drivers look for the machine's name servers, even if they need none.</summary>
    [Intercepts("DnsClient.LookupClient::.ctor")]
    public static object? WithoutNameServers(
        MethodBase method, object? self, object?[] arguments, string site) =>
        ServerProduct.OfClient(site) is null ? Probes.Proceed(method, self, arguments) : null;

    /// <summary>The name in a mongodb+srv URL has one member of that name, and no options.</summary>
    [Intercepts("MongoDB.Driver.Core.Misc.IDnsResolver::Resolve*")]
    public static object? Resolve(MethodBase method, object? self, object?[] arguments)
    {
        var result = ((MethodInfo)method).ReturnType;
        var list = result.IsAssignableTo(typeof(Task)) ? result.GenericTypeArguments[0] : result;
        var records = (IList)list.New();
        if ($"{arguments[0]}".Split("._tcp.") is [_, var host])
        {
            var member = new DnsEndPoint(host, ServerProduct.Mongo.DefaultPort);
            records.Add(list.GenericTypeArguments[0].New(member, TimeSpan.FromDays(1)));
        }
        return list == result
            ? records
            : typeof(Task).GetMethod(nameof(Task.FromResult))!.MakeGenericMethod(list).Invoke(
                null, [records]);
    }
}
