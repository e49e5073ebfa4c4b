using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>A listener that makes the result of one record awaitable.</summary>
internal sealed class ProduceReceipt(IShard shard) : IProduceListener
{
    public EngineOp<ProduceResult> Done { get; } = new(shard);

    public void OnProduced(long token, in ProduceResult result) => Done.Complete(result);
}
