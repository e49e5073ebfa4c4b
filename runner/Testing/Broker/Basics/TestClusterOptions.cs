using System.Collections.Generic;

namespace Testbed.Testing;

/// <summary>Says how a test cluster is set up. Each option has a default that suits most tests.</summary>
public sealed record TestClusterOptions
{
    /// <summary>The number of brokers, 1 to 20. The first three are also controllers.</summary>
    public int Brokers { get; init; } = 1;

    /// <summary>The id of the first broker. The others have the following ids.</summary>
    public int FirstBrokerId { get; init; } = 1;

    /// <summary>Topics that exist at the start and after a reset, each as NAME or NAME:PARTITIONS.</summary>
    public IReadOnlyList<string> Topics { get; init; } = [];

    /// <summary>Entries of server.properties, which replace the defaults for tests.</summary>
    public IReadOnlyDictionary<string, string> Settings { get; init; } = new Dictionary<string, string>();

    /// <summary>The ports of the first brokers. The others get free ports, and so does a 0.</summary>
    public IReadOnlyList<int> Ports { get; init; } = [];

    /// <summary>The port of the schema registry; 0 for a free one.</summary>
    public int RegistryPort { get; init; }

    /// <summary>
    /// If set, clients must log in. The brokers accept all three mechanisms, and the cluster's ClientConfig
    /// uses this one.
    /// </summary>
    public TestSasl? Sasl { get; init; }

    /// <summary>
    /// The names and passwords for <see cref="Sasl"/>. By default there is one user, "test", with a generated
    /// password.
    /// </summary>
    public IReadOnlyDictionary<string, string> Users { get; init; } = new Dictionary<string, string>();

    /// <summary>If true, clients must use TLS. The certificate and its authority are generated.</summary>
    public bool Tls { get; init; }

    /// <summary>
    /// The name under which containers reach this machine, such as host.docker.internal. The brokers and the
    /// registry then get second ports, at the address that this name stands for.
    /// </summary>
    public string? ContainerHost { get; init; }

    /// <summary>
    /// If true, a Metadata request that creates a topic gets its response only when the topic exists. KafkaJS
    /// can then subscribe to a topic that nobody has created yet.
    /// </summary>
    public bool SyncTopicCreation { get; init; }

    /// <summary>If true, BeginTest and RunTest clean the cluster.</summary>
    public bool CleanEachTest { get; init; }

    /// <summary>If true, each report copies the brokers' files to a folder that stays.</summary>
    public bool KeepData { get; init; }
}

/// <summary>A SASL mechanism with which a client logs in to a test cluster.</summary>
public enum TestSasl
{
    /// <summary>PLAIN.</summary>
    Plain,

    /// <summary>SCRAM-SHA-256.</summary>
    ScramSha256,

    /// <summary>SCRAM-SHA-512.</summary>
    ScramSha512,
}
