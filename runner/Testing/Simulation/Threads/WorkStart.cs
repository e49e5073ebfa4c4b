using System.Threading;
using Testbed.Foundation;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>
/// Follows a piece of work from the record, request or tick that has begun it. A fiber inherits the time of
/// that event from the fiber that starts or wakes it, or else from the code before its await.
/// </summary>
/// <param name="At">The time of the event.</param>
/// <param name="IsInput">False for a tick.</param>
internal sealed record WorkStart(Instant At, bool IsInput)
{
    private static readonly AsyncLocal<WorkStart?> Flow = new();

    /// <summary>Null if the time is unknown, and in a run that holds no thread.</summary>
    public static WorkStart? Current =>
        Fiber.Current is { Trail: not null } fiber ? fiber.Work ?? Flow.Value : null;

    public static void BeforeAwait()
    {
        if (Current is { } start && start != Flow.Value)
        {
            Flow.Value = start;
        }
    }
}
