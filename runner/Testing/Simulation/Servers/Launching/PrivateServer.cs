using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// A real server in a temporary folder of its own. Both disappear with the test's process at the latest.
/// </summary>
internal sealed class PrivateServer : IDisposable
{
    public const string FolderPrefix = "testbed-server-";

    // macOS allows 103 bytes for the path of a Unix socket, and the socket's own name needs up to 14.
    private const int FolderBytesMax = 89;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly ServerOutput _output = new();
    private readonly IDisposable _guard;

    /// <summary>Starts the server, and blocks until it accepts connections.</summary>
    public PrivateServer(ServerPlan plan)
    {
        (Address, Folder) = (plan.Address, plan.Folder);
        _guard = OperatingSystem.IsWindows()
            ? new WindowsJob(plan, _output)
            : new UnixWatchdog(plan, _output);
        AppDomain.CurrentDomain.ProcessExit += OnProcessExit;
        if (!_output.AwaitReady(Patience))
        {
            var problem = IsRunning ? $"was not ready after {Patience.TotalSeconds} s" : "did not start";
            Dispose();
            throw new InvalidOperationException(
                $"{plan.Product} {problem}. {UserAdvice(plan)}Its last output was:\n{_output}");
        }
    }

    public ServerAddress Address { get; }

    public string Folder { get; }

    public bool IsRunning => !_output.HasEnded;

    /// <summary>Chooses the path of a new folder, short enough for a Unix socket inside it.</summary>
    public static string NewFolderPath(string temporaryFolder)
    {
        var name = FolderPrefix + RandomNumberGenerator.GetHexString(12, lowercase: true);
        var path = Path.GetFullPath(Path.Combine(temporaryFolder, name));
        var fits = Encoding.UTF8.GetByteCount(path) <= FolderBytesMax;
        return fits || OperatingSystem.IsWindows() ? path : Path.Combine("/tmp", name);
    }

    public static IPEndPoint FreeLoopbackPort()
    {
        using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        probe.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return (IPEndPoint)probe.LocalEndPoint!;
    }

    /// <summary>Prepares a process that the user's language and PostgreSQL settings do not reach.</summary>
    public static ProcessStartInfo StartOf(IReadOnlyList<string> command)
    {
        var start = new ProcessStartInfo(command[0], command.Skip(1))
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
            CreateNoWindow = true,
        };
        foreach (var name in start.Environment.Keys.ToList())
        {
            if (name.StartsWith("PG", StringComparison.Ordinal) || name == "LANGUAGE")
            {
                start.Environment.Remove(name);
            }
        }
        start.Environment["LC_ALL"] = "C";
        start.Environment["TZ"] = "UTC";    // otherwise initdb compares all time zones with the system's
        return start;
    }

    /// <summary>Ends the server, and blocks until its folder is gone.</summary>
    public void Dispose()
    {
        AppDomain.CurrentDomain.ProcessExit -= OnProcessExit;
        _guard.Dispose();
    }

    private static string UserAdvice(ServerPlan plan) => plan.User is null
        ? ""
        : $"It refuses to run as root, so Testbed runs it as the user '{plan.User}'. That user must be able "
            + $"to run {plan.Command[0]}, and to write in {Path.GetDirectoryName(plan.Folder)}, which TMPDIR "
            + "chooses. Check the permissions of all folders above these, or run the tests as another user. ";

    private void OnProcessExit(object? sender, EventArgs arguments) => Dispose();
}
