namespace Testbed.Wire;

/// <summary>The static members of a generated coordinator value class.</summary>
public interface ICoordinatorValue<TSelf> : ICoordinatorValue, IMessage<TSelf>
    where TSelf : ICoordinatorValue<TSelf>
{
    static new abstract short RecordType { get; }
}
