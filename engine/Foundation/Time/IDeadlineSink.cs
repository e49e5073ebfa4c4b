namespace Testbed.Foundation;

/// <summary>Receives the expired items of a <see cref="DeadlineQueue{T}"/>.</summary>
public interface IDeadlineSink<in T>
{
    /// <summary>Called by the queue, in deadline order, after it has removed an expired item.</summary>
    void OnDeadline(T row);
}
