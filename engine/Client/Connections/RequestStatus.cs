namespace Testbed.Client;

/// <summary>The ways in which a request can end.</summary>
public enum RequestStatus
{
    /// <summary>The broker responded. The response may contain error codes.</summary>
    Answered,

    /// <summary>Connecting failed, or the connection closed before the response arrived.</summary>
    Closed,

    /// <summary>The deadline passed before the response arrived.</summary>
    TimedOut,

    /// <summary>Broker and client have no version of the API in common. Nothing was sent.</summary>
    Unsupported,

    /// <summary>Too many requests are already queued for this broker. Nothing was sent.</summary>
    QueueFull,
}
