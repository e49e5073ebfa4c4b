using System;
using System.Diagnostics;
using System.IO;
using System.Net;
using System.Net.Sockets;

namespace Testbed.Tests.Shared;

/// <summary>
/// Kafka's classes as Java has them in memory: its processes start in two thirds of the time when they map
/// this file (JEP 350). Made once for all of an assembly's tests, and gone with them.
/// </summary>
internal static class KafkaClassArchive
{
    private const string QuickFailure = "default.api.timeout.ms=300\nrequest.timeout.ms=200\n";

    private static readonly Lazy<string> Made = new(Make);

    /// <summary>The flag for a Java process; empty without an installation of Kafka.</summary>
    public static string Flag => Made.Value;

    /// <summary>Java writes the archive when a tool ends, here one that looks for a broker in vain.</summary>
    private static string Make()
    {
        if (KafkaLauncher.Path is not { } launcher)
        {
            return "";
        }
        var folder = Directory.CreateTempSubdirectory("testbed-classes-").FullName;
        AppDomain.CurrentDomain.ProcessExit += (_, _) => Directory.Delete(folder, recursive: true);
        var settings = Path.Combine(folder, "quick.properties");
        var archive = Path.Combine(folder, "kafka.jsa");
        File.WriteAllText(settings, QuickFailure);

        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var command = $"topics --list --bootstrap-server {silent.LocalEndpoint} --command-config {settings}";
        var start = new ProcessStartInfo(launcher, command.Split(' '));
        start.Environment["JAVA_TOOL_OPTIONS"] = $"-XX:ArchiveClassesAtExit={archive}";
        ProcessRun.WaitFor(start);
        return File.Exists(archive) ? $"-XX:SharedArchiveFile={archive}" : "";
    }
}
