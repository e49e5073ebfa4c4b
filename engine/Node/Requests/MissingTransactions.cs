using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Requests;

/// <summary>
/// Rejects transactional clients, because transactions are not supported yet. It uses
/// TRANSACTIONAL_ID_AUTHORIZATION_FAILED, which all clients treat as fatal. Clients would retry
/// COORDINATOR_NOT_AVAILABLE and NOT_COORDINATOR until they time out, and Kafka Streams forever.
/// </summary>
internal sealed class MissingTransactions(IShard shard)
{
    public const ErrorCode Error = ErrorCode.TransactionalIdAuthorizationFailed;

    public const string Message =
        "Testbed has no transactions yet: use a producer without transactional.id, "
        + "and Kafka Streams with processing.guarantee=at_least_once";

    /// <summary>Limits log output when an application keeps restarting its producers.</summary>
    private const long ReportIntervalMs = 10_000;

    private Instant? _reported;

    /// <summary>Logs the rejected client, at most once in ten seconds.</summary>
    public void Report(Exchange exchange, string transactionalId)
    {
        if (_reported is { } last && shard.Now.MsSince(last) < ReportIntervalMs)
        {
            return;
        }
        _reported = shard.Now;
        if (shard.Trace.IsListening)
        {
            shard.Trace.Emit(new TransactionRefused(
                exchange.Remote, exchange.Head.ClientId ?? "", transactionalId));
        }
    }
}
