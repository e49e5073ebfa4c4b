using System.Collections.Generic;
using Testbed.Client;
using Testbed.Operations.Sessions;
using Testbed.Wire;

namespace Testbed.Operations.Records;

/// <summary>
/// Counts stored and failed records. It needs no lock, because only the client's event loop updates it, and
/// the command reads it after all records have a result.
/// </summary>
/// <param name="unit">The word for what the tokens count, such as "line".</param>
internal sealed class ProduceTally(string unit) : IProduceListener
{
    private readonly List<string> _failures = [];

    public long StoredCount { get; private set; }

    public long FailedCount { get; private set; }

    /// <summary>The messages for the first few failures.</summary>
    public IReadOnlyList<string> Failures => _failures;

    /// <summary>Counts one result. The token is the record's number.</summary>
    public void OnProduced(long token, in ProduceResult result)
    {
        if (result.IsStored)
        {
            StoredCount++;
            return;
        }
        FailedCount++;
        if (_failures.Count < ProduceLimits.PrintedFailuresMax)
        {
            _failures.Add($"{unit} {token}: {Words(result)}");
        }
    }

    public static string Words(in ProduceResult result) =>
        Cause(result) + (result.MayBeStored ? " (may be stored)" : "");

    private static string Cause(in ProduceResult result) => result.Status switch
    {
        ProduceStatus.TimedOut when result.Error == ErrorCode.None =>
            "not stored in time, and no broker has refused it; see what testbed health says",
        ProduceStatus.TimedOut =>
            $"not stored in time, last error: {ClientErrors.Words(result.Error, result.Message)}",
        ProduceStatus.Closed => "not sent before the producer was closed",
        _ when result.Error == ErrorCode.ClusterAuthorizationFailed =>
            $"{result.Error.KafkaName()}: this user may write to no topic; allow it Write on this one, "
                + "and check that no ACL denies the user or its address",
        _ => ClientErrors.Words(result.Error, result.Message),
    };
}
