namespace Testbed.Wire;

/// <summary>A response's body.</summary>
public interface IResponse : IMessage
{
    ApiKey ApiKey { get; }

    /// <summary>
    /// Milliseconds for which the broker reads no more requests from this connection, because the client
    /// exceeds a quota (KIP-219). Stays 0 for responses without such a field.
    /// </summary>
    int ThrottleTimeMs
    {
        get => 0;
        set { }
    }
}

/// <summary>The static members of a generated response class.</summary>
public interface IResponse<TSelf> : IResponse, IMessage<TSelf>
    where TSelf : IResponse<TSelf>
{
    static abstract ApiKey Api { get; }
}
