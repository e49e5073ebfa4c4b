using System;
using System.IO;
using System.Net.Http;
using Confluent.Kafka;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Runs;

/// <summary>
/// Decides whether a service has ended because of a failed call, an outage, a slow call, a deployment or
/// the timeout of a client, and when it then starts again.
/// </summary>
/// <remarks>
/// The everyday faults are fail, outage, slow, deploy and delay. During one of them, and for two minutes
/// after it, these rules hold:
/// <list type="bullet">
/// <item>A service that was hit starts again after any exception, or an exit code other than 0; after 0 only
/// if it has consumed, or has given up a failed call.</item>
/// <item>A service that was not hit starts again after an exception of HTTP, I/O, Kafka or a database, a
/// timeout or a cancellation.</item>
/// </list>
/// <para>
/// Any other fault, such as a cut network, can make a client time out or lose its server. If the service then
/// ends without using that client again, the test restarts it too. It does so after any exit code, including
/// 0, and after an unhandled timeout (also of Kafka), cancellation or exception of a database. But a job that
/// retries its call and then returns has finished, and is not restarted.
/// </para>
/// </remarks>
internal sealed class Supervisor(World world, FailingCalls failing, int node)
{
    private const long PauseMsMin = 1_000;
    private const long PauseMsMax = 60_000;

    private long _pauseMs = PauseMsMin;

    /// <summary>A service that no such fault has hit can only suffer through its calls.</summary>
    public bool Excuses(ProcessHost host, Exception error) =>
        error.GetBaseException() is not (MissingMemberException or TypeLoadException)
        && (failing.HasTroubled(node) || (failing.IsRecent && IsOfCall(error))
            || (HasLostServer(host) && (error is ProgramExitException || IsOfLostServer(error))));

    /// <summary>Whether a service that has returned has given up, and has not finished.</summary>
    public bool HasGivenUp(ProcessHost host) => HasLostServer(host)
        || (failing.HasTroubled(node) && (host.Calls.PollerCount > 0 || host.Work.HasFailed(node)));

    /// <summary>Doubles the pause while an outage lasts, but does not wait beyond its end.</summary>
    public long NextPauseMs()
    {
        var leftMs = Instant.Max(failing.EndsAt ?? default, world.Now).MsSince(world.Now);
        _pauseMs = Math.Clamp(Math.Min(2 * _pauseMs, leftMs), PauseMsMin, PauseMsMax);
        return _pauseMs;
    }

    /// <summary>Whether a failed call may be the cause of the exception.</summary>
    public static bool IsOfCall(Exception error) =>
        error is HttpRequestException or IOException or TimeoutException or KafkaException
            or OperationCanceledException
        || IsOfDatabase(error.GetType())
        || (error.InnerException is { } cause && IsOfCall(cause));

    private bool HasLostServer(ProcessHost host) => host.Calls.Failures.HasAny && failing.IsAnyFaultRecent;

    private static bool IsOfLostServer(Exception error) =>
        error is TimeoutException or OperationCanceledException
            or KafkaException { Error.Code: ErrorCode.Local_TimedOut or ErrorCode.Local_Transport }
        || IsOfDatabase(error.GetType())
        || (error.InnerException is { } cause && IsOfLostServer(cause));

    /// <summary>A program has its own copy of these types, so only the name tells.</summary>
    private static bool IsOfDatabase(Type? type) => type is not null
        && (type.Name is "DbException" or "RedisException" or "MongoException"
            || IsOfDatabase(type.BaseType));
}
