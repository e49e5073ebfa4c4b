using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Wire.Messages;

namespace Testbed.Tests.Engine.Node;

/// <summary>Decisions that a walk takes, so that a test can put a wrong one in.</summary>
internal sealed record ControllerRules
{
    public Func<MetadataDraft, AlterPartitionRequest, AlterPartitionResponse> Alter { get; init; } =
        PartitionAlteration.Respond;

    public Action<MetadataDraft, IReadOnlyList<NodeId>> Fence { get; init; } = BrokerStanding.Fence;

    /// <summary>Whether the controller takes a broker's unclean shutdown for a clean one.</summary>
    public bool IsBlindToUncleanStops { get; init; }
}
