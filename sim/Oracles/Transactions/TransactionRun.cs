using Testbed.Foundation;
using Testbed.Models.Transactions;

namespace Testbed.Sim.Oracles;

/// <summary>
/// The committed data batches of one producer id between two of its markers in a partition.
/// </summary>
/// <param name="producer">The producer id.</param>
/// <param name="first">The base offset of the first batch.</param>
internal sealed class TransactionRun(ProducerId producer, Offset first)
{
    public ProducerId Producer => producer;

    public Offset First => first;

    /// <summary>The offset of the committed marker that ends the batches; null while there is none.</summary>
    public Offset? Marker { get; set; }

    public TxnFate Fate { get; set; } = TxnFate.Open;

    public override string ToString() => $"the transaction of producer {producer} from offset {first}";
}
