using System;
using System.Diagnostics;
using Testbed.Tests.Interop;
using Testbed.Tests.Shared;

namespace Testbed.Tests;

/// <summary>CI installs most clients, so a missing one of these fails its tests there.</summary>
internal static class Needs
{
    /// <summary>Returns why the need is not met, or null.</summary>
    public static string? Absence(Need need) => need switch
    {
        Need.Long => new LongTheoryAttribute().Skip,
        Need.Mount => SmallFileSystem.Problem,
        Need.SeparateNetworks => SeparateNetworks.Problem,
        Need.OrdinaryUser => UnprivilegedUser.Problem,
        Need.LastRelease => Environment.GetEnvironmentVariable(RoundTripTests.ReleasedProgram) is null
            ? $"set {RoundTripTests.ReleasedProgram} to the last release, or run .ci/long round-trip"
            : null,
        Need.Podman => PodmanImage.Problem,
        Need.OwnHostName => CanBeNamed() ? null : "needs root on Linux and the right to make UTS namespaces",
        Need.DescriptorLimit => OperatingSystem.IsWindows() ? "needs `ulimit -n`" : null,
        Need.TestRunners => Clients.Find(Clients.TestRunners).SkipReason,
        Need.Linters => Clients.Find(Clients.Linters).SkipReason,
        Need.Kcat => Clients.Find(Clients.Kcat).SkipReason,
        Need.KafkaPython => Clients.Find(Clients.KafkaPython).SkipReason,
        Need.ConfluentPython => Clients.Find(Clients.ConfluentPython).SkipReason,
        Need.KafkaJs => Clients.Find(Clients.KafkaJs).SkipReason,
        Need.JavaTools => Clients.Find(Clients.JavaTools).SkipReason,
        Need.Chromium => Clients.Find(Clients.Chromium).SkipReason,
        Need.Prometheus => Clients.Find(Clients.Prometheus).SkipReason,
        Need.FakeTime => Clients.Find(Clients.FakeTime).SkipReason,
        Need.Sql => Clients.Find(Clients.Sql).SkipReason,
        Need.Kdc => Clients.Find(Clients.Kdc).SkipReason,
        Need.PythonGssapi => Clients.Find(Clients.PythonGssapi).SkipReason,
        Need.Helm => Clients.Find(Clients.Helm).SkipReason,
        Need.Kubernetes => Clients.Find(Clients.Kubernetes).SkipReason,
        Need.S3 => S3Server.Absence,
        _ => throw new ArgumentOutOfRangeException(nameof(need)),
    };

    private static bool CanBeNamed() => OperatingSystem.IsLinux()
        && Environment.IsPrivilegedProcess
        && ProcessRun.WaitFor(new ProcessStartInfo("unshare", ["--uts", "hostname", "trial"])).ExitCode == 0;
}
