using Testbed.Wire;

namespace Testbed.Node.Coordinators;

/// <summary>The state of a coordinator, which is rebuilt by replaying its log.</summary>
public interface ICoordinatorState
{
    /// <summary>Called for each record while the log is loading. A null value is a tombstone.</summary>
    void Replay(ICoordinatorKey key, ICoordinatorValue? value);
}
