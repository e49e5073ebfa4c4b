namespace Testbed.Client;

/// <summary>The state of a producer batch.</summary>
/// <remarks>
/// <code>
///   state     meaning             left by
///   Open      accepts records     full, linger time over or flushed -> Fresh
///   Fresh     closed, never sent  sent -> InFlight
///   InFlight  awaits a response   final result -> Settled; needs a retry -> Waiting
///   Waiting   awaits a retry      sent -> InFlight
///   Settled   completed           -
/// </code>
/// The delivery timeout completes a batch that is not in flight. A batch in flight reports the timeout to its
/// listeners, but keeps its sequence numbers until its request ends.
/// </remarks>
internal enum BatchState
{
    Open,
    Fresh,
    InFlight,
    Waiting,
    Settled,
}
