using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Sim.Clusters;

namespace Testbed.Sim.Strict;

/// <summary>The brokers' contacts with the active controller of one quorum epoch.</summary>
internal sealed class ControllerTerm(BrokerMachine machine, Instant beganAt)
{
    public BrokerMachine Machine => machine;

    public Instant BeganAt => beganAt;

    public long SessionMs { get; } = machine.Setting("broker.session.timeout.ms", 9_000);

    /// <summary>The metadata after the latest decision; null before the first.</summary>
    public MetadataImage? Image { get; set; }

    /// <summary>
    /// The last accepted heartbeat or registration of each broker, and the offset that it reported.
    /// </summary>
    public Dictionary<int, (Instant At, long Offset)> Contacts { get; } = [];

    /// <summary>
    /// The offset at which each stopping broker lost its last leadership; -1 if it had none.
    /// </summary>
    public Dictionary<int, long> RelievedAt { get; } = [];

    /// <summary>The PreviousBrokerEpoch in each broker's last registration.</summary>
    public Dictionary<int, long> PreviousEpochs { get; } = [];

    public ReportedRoom Room { get; } = new();

    public ReportedSickness Sickness { get; } = new();

    public Instant SilentSince(int broker) => Instant.Max(beganAt, Contacts.GetValueOrDefault(broker).At);
}
