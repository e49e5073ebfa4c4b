using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>Follows the finalized transaction.version, which selects the protocol (KIP-890).</summary>
internal sealed class TransactionVersionReader(
    IShard shard, TransactionalRequests requests, TransactionalOptions options)
{
    private const string Feature = "transaction.version";

    private Instant? _readAt;
    private long _featuresEpoch = -1;

    public bool IsVersion2 { get; private set; }

    /// <summary>Reads the level unless it is recent. Ignores a broker with outdated metadata.</summary>
    public async EngineTask<ErrorCode> Refresh(Instant deadline)
    {
        var isRecent = _readAt is { } at && shard.Now.MsSince(at) < options.VersionMaxAgeMs;
        if (options.ForcesOldProtocol || isRecent)
        {
            return ErrorCode.None;
        }
        var read = await requests.ReadFeatures(deadline);
        if (read is { Error: ErrorCode.None, Response: { } response })
        {
            _readAt = shard.Now;
            if (response.FinalizedFeaturesEpoch >= _featuresEpoch)
            {
                _featuresEpoch = response.FinalizedFeaturesEpoch;
                IsVersion2 = response.FinalizedFeatures.Exists(
                    static one => one is { Name: Feature, MaxVersionLevel: >= 2 });
            }
        }
        return read.Error;
    }
}
