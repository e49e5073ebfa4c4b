using System;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Confluent.Kafka;
using Testbed.Testing.Simulation.Matching;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Fails the run before a program reaches what the simulator cannot control.</summary>
internal static class Refusals
{
    private const string UseFake = "Replace the service that needs it with a fake, in "
        + "ProgramOptions.ConfigureServices, or switch it off in ProgramOptions.Settings.";

    private const string OtherDatabases = "* in *.Data.SqlClient|* in MySql*|* in Oracle.*";
    private const string UseSqlite = "For EF Core, call cluster.UseSqlite() in the test. Replace other "
        + "database code with a fake, in ProgramOptions.ConfigureServices.";

    [Precedes(
        "System.Net.Sockets.Socket::Send|Receive",
        "System.Net.Sockets.Tcp*|System.Net.Sockets.UdpClient::.ctor|Create",
        "System.Net.Dns::BeginGet*|BeginResolve|Resolve|GetHostBy*",
        "System.Net.WebSockets.ClientWebSocket|System.IO.Pipes.NamedPipeClientStream::Connect*",
        "System.IO.Pipes.NamedPipeServerStream::.ctor",
        "System.Net.Mail.SmtpClient|System.Net.NetworkInformation.Ping::Send*",
        "System.Net.HttpListener::Start",
        "System.Net.WebRequest|System.Net.WebClient::Create*|Download*|Upload*|Open*",
        "System.Net.Quic.*::ConnectAsync|ListenAsync")]
    public static void Network(string member, string site) => Refuse(
        member,
        site,
        "Only Kafka clients, HttpClient, Npgsql, MongoDB.Driver and StackExchange.Redis reach the simulated "
            + "network. "
            + (Wildcards.Match(OtherDatabases, site) ? UseSqlite : UseFake));

    [Precedes("System.Diagnostics.Process::Start")]
    public static void OtherProcess(string member, string site) =>
        Refuse(member, site, $"A .NET program can run with RunProgram. {UseFake}");

    [Precedes(
        "System.Threading.Thread::Interrupt",
        "System.Threading.ThreadPool::UnsafeQueueNativeOverlapped",
        "System.IO.FileSystemWatcher::WaitForChanged")]
    public static void RealThreads(string member, string site) =>
        Refuse(member, site, "Use a task and a CancellationToken instead.");

    /// <summary>Reflection would build a real client.</summary>
    [FiltersArgument(
        "self", "System.Reflection.MethodBase|System.Reflection.MethodInfo::Invoke|CreateDelegate")]
    public static MethodBase Reflected(MethodBase method, string site)
    {
        if (method.Name == "Build" && method.DeclaringType?.Assembly == typeof(IClient).Assembly)
        {
            Refuse($"{method.DeclaringType.Name}.Build by reflection", site, "Call Build directly.");
        }
        return method;
    }

    [DoesNotReturn]
    public static void Refuse(string member, string site, string alternative) =>
        Fail($"called {member} from {site}, which the simulator cannot control. {alternative}");

    /// <summary>The run fails even if the program catches the exception.</summary>
    [DoesNotReturn]
    public static void Fail(string words)
    {
        ServiceProcess.Current?.OnEscape(words);
        Fiber.Current?.Process.GiveWay();
        throw new NotSupportedException($"The program {words}");
    }
}
