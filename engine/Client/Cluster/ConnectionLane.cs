namespace Testbed.Client;

/// <summary>
/// Selects one of the separate connections to a broker. A broker responds in request order, so a request that
/// waits there would block all later requests on the same connection.
/// </summary>
public enum ConnectionLane
{
    /// <summary>For ordinary requests, which the broker answers as soon as it has handled them.</summary>
    Prompt,

    /// <summary>For requests that wait at the broker for an event, such as Fetch.</summary>
    LongPoll,

    /// <summary>
    /// For JoinGroup and SyncGroup, which may wait minutes for other members and must not block fetches.
    /// </summary>
    Membership,
}
