using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>
/// The cached metadata of one partition. The leader is <see cref="NodeId.None"/> while there is none.
/// </summary>
public sealed record PartitionMetadata(
    int Index,
    ErrorCode Error,
    NodeId Leader,
    LeaderEpoch Epoch,
    IReadOnlyList<int> Replicas,
    IReadOnlyList<int> Isr);
