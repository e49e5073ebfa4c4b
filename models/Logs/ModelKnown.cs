using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Models.Logs;

/// <summary>
/// The state that the real log reports for one producer. <see cref="ModelProducer"/> describes the fields.
/// </summary>
public sealed record ModelKnown(
    ProducerId Id,
    short Epoch,
    int CoordinatorEpoch,
    Offset? OpenSince,
    long LastTimestampMs,
    IReadOnlyList<ModelSent> Last);
