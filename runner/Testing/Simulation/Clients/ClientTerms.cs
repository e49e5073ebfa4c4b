using System;
using System.Collections.Generic;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Stage;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>The limits that a test has set for the clients of its services.</summary>
internal sealed class ClientTerms
{
    public int QueueLengthMax { get; set; } = int.MaxValue;

    /// <summary>The passwords and tokens that the brokers refuse.</summary>
    public HashSet<string> ExpiredSecrets { get; } = [];

    /// <summary>False by default, because a refresh handler may call a server that the test lacks.</summary>
    public bool RequiresTokens { get; set; }

    /// <summary>Whether the test runs compiled programs, which may share the handles of clients.</summary>
    public bool HasPrograms { get; set; }

    /// <summary>Returns the error that a record gets in place of its broker's answer, or null.</summary>
    public Func<ProcessHost, RdKafkaProducerSettings, ProducerRecord, ErrorCode?>? WriteError { get; set; }

    public static ClientTerms Of(PartSet parts) => parts.Get(static () => new ClientTerms());
}
