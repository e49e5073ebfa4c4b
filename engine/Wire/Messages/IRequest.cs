namespace Testbed.Wire;

/// <summary>A request's body.</summary>
public interface IRequest : IMessage
{
    ApiKey ApiKey { get; }
}

/// <summary>The static members of a generated request class.</summary>
public interface IRequest<TSelf> : IRequest, IMessage<TSelf>
    where TSelf : IRequest<TSelf>
{
    static abstract ApiKey Api { get; }
}
