using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>
/// A producer id and epoch (KIP-98). The cluster assigns the id. A producer without a transactional id bumps
/// the epoch itself, per partition, whenever it must reset that partition's sequence (KIP-360).
/// </summary>
public readonly record struct ProducerIdentity(ProducerId Id, short Epoch)
{
    public static ProducerIdentity None => new(ProducerId.None, -1);

    public bool IsNone => Id.IsNone;

    public bool HasNextEpoch => !IsNone && Epoch < short.MaxValue;

    public ProducerIdentity NextEpoch() => this with { Epoch = (short)(Epoch + 1) };
}
