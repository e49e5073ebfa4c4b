using System;
using System.Collections.Generic;
using System.Runtime.ExceptionServices;
using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>
/// Calls the rebalance listener. An exception from the listener must not abort the rebalance, so it is stored
/// for the consumer to rethrow later.
/// </summary>
internal sealed class RebalanceCalls
{
    private ExceptionDispatchInfo? _failure;    // the first exception not yet rethrown

    public IRebalanceListener? Listener { get; set; }

    public bool HasFailed => _failure is not null;

    public EngineTask OnAssigned(IReadOnlyList<TopicPartition> partitions) =>
        Call(listener => listener.OnAssigned(partitions));

    public EngineTask OnRevoked(IReadOnlyList<TopicPartition> partitions) =>
        Call(listener => listener.OnRevoked(partitions));

    public EngineTask OnLost(IReadOnlyList<TopicPartition> partitions) =>
        Call(listener => listener.OnLost(partitions));

    public void ThrowFailure()
    {
        var failure = _failure;
        _failure = null;
        failure?.Throw();
    }

    private async EngineTask Call(Func<IRebalanceListener, EngineTask> call)
    {
        if (Listener is null)
        {
            return;
        }
        try
        {
            await call(Listener);
        }
        catch (Exception failure)
        {
            _failure ??= ExceptionDispatchInfo.Capture(failure);
        }
    }
}
