using System;

namespace Testbed.Tests;

/// <summary>The conditions without which a test of this project is skipped.</summary>
[Flags]
internal enum Need
{
    Long = 1 << 0,
    Mount = 1 << 1,
    SeparateNetworks = 1 << 2,
    OrdinaryUser = 1 << 3,
    OwnHostName = 1 << 4,
    DescriptorLimit = 1 << 5,
    Kcat = 1 << 6,
    KafkaPython = 1 << 7,
    ConfluentPython = 1 << 8,
    KafkaJs = 1 << 9,
    JavaTools = 1 << 10,
    Chromium = 1 << 11,
    Prometheus = 1 << 12,
    FakeTime = 1 << 13,
    S3 = 1 << 14,
    Sql = 1 << 15,
    Kdc = 1 << 16,
    Helm = 1 << 17,
    Kubernetes = 1 << 18,
    PythonGssapi = 1 << 19,
    Podman = 1 << 20,
    LastRelease = 1 << 21,
    TestRunners = 1 << 25,
    Linters = 1 << 26,
}
