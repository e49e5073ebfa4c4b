namespace Testbed.Wire;

/// <summary>The static members of a generated response class.</summary>
public interface IResponse<TSelf> : IResponse, IMessage<TSelf>
    where TSelf : IResponse<TSelf>
{
    static abstract ApiKey Api { get; }
}
