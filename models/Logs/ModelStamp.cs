using Testbed.Foundation;

namespace Testbed.Models.Logs;

/// <summary>
/// The producer fields of a batch (KIP-98), with the sequences of its first and last record.
/// </summary>
public sealed record ModelStamp(
    ProducerId Id, short Epoch, int FirstSequence, int LastSequence, bool IsTransactional);
