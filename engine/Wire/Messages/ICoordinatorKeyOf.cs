namespace Testbed.Wire;

/// <summary>The static members of a generated coordinator key class.</summary>
public interface ICoordinatorKey<TSelf> : ICoordinatorKey, IMessage<TSelf>
    where TSelf : ICoordinatorKey<TSelf>
{
    static new abstract short RecordType { get; }
}
