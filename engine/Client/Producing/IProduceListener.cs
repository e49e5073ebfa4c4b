using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>Receives the results of produced records.</summary>
public interface IProduceListener
{
    /// <summary>
    /// Called once per record, never from within Send. The token is the one that was passed to Send.
    /// </summary>
    void OnProduced(long token, in ProduceResult result);
}

/// <summary>A listener that makes the result of one record awaitable.</summary>
internal sealed class ProduceReceipt(IShard shard) : IProduceListener
{
    public EngineOp<ProduceResult> Done { get; } = new(shard);

    public void OnProduced(long token, in ProduceResult result) => Done.Complete(result);
}
