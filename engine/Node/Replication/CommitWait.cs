using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Replication;

/// <summary>Waits for the commit of a batch that the broker itself has appended.</summary>
internal sealed class CommitWait(IShard shard) : IAppendWaiter
{
    public WaitList Ended { get; } = new(shard);

    public ErrorCode Error { get; private set; } = ErrorCode.RequestTimedOut;

    public void OnCommitted(int tag, ErrorCode error)
    {
        Error = error;
        Ended.WakeAll();
    }
}
