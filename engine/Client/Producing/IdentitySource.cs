using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// Obtains a producer id with InitProducerId, at first use and again after the id has been discarded.
/// </summary>
internal sealed class IdentitySource
{
    private readonly ClusterClient _cluster;
    private readonly IWork _listener;
    private readonly long _token;
    private readonly Backoff _backoff;
    private bool _isAsking;

    /// <summary>
    /// The event loop runs <paramref name="listener"/> with <paramref name="token"/> after a producer id has
    /// arrived or InitProducerId has failed permanently.
    /// </summary>
    public IdentitySource(ClusterClient cluster, IWork listener, long token)
    {
        _cluster = cluster;
        _listener = listener;
        _token = token;
        _backoff = cluster.NewBackoff("client.identity-retry");
    }

    /// <summary>The producer id and epoch; None until the cluster has assigned them.</summary>
    public ProducerIdentity Current { get; private set; } = ProducerIdentity.None;

    /// <summary>The non-retriable error of InitProducerId, or None.</summary>
    public ErrorCode Refusal { get; private set; }

    /// <summary>
    /// Requests a producer id, unless a request is running or <see cref="Refusal"/> is set.
    /// </summary>
    public void Ask()
    {
        if (!_isAsking && Refusal == ErrorCode.None)
        {
            _isAsking = true;
            _ = SendUntilResponse();
        }
    }

    /// <summary>Drops an id that can no longer be used, so that a new one is requested on demand.</summary>
    public void Discard(ProducerId id)
    {
        if (Current.Id == id)
        {
            Current = ProducerIdentity.None;
        }
    }

    /// <summary>
    /// Clears <see cref="Refusal"/> to allow new requests. The producer calls this after it has failed its
    /// waiting batches with that error.
    /// </summary>
    public void ForgetRefusal() => Refusal = ErrorCode.None;

    private async EngineTask SendUntilResponse()
    {
        while (!_cluster.IsClosed)
        {
            var error = await AskOnce();
            if (error == ErrorCode.None || !error.IsRetriable())
            {
                Refusal = error;
                break;
            }
            await _cluster.Shard.Delay(_backoff.NextMs());
        }
        _isAsking = false;
        _cluster.Shard.Post(_listener, _token);
    }

    private async EngineTask<ErrorCode> AskOnce()
    {
        var request = new InitProducerIdRequest
        {
            TransactionalId = null,
            TransactionTimeoutMs = int.MaxValue,
        };
        var terms = new RequestOptions(_cluster.Options.RequestTimeoutMs);
        var outcome = await _cluster.SendToAny<InitProducerIdResponse>(
            request, terms, isRepeatable: true, static reply => reply.ErrorCode);
        if (!outcome.TryResponse(out var response))
        {
            return outcome.Error;
        }
        if (response.ErrorCode == ErrorCode.None)
        {
            _backoff.Reset();
            Current = new ProducerIdentity(new ProducerId(response.ProducerId), response.ProducerEpoch);
        }
        return response.ErrorCode;
    }
}
