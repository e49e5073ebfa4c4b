using System;
using System.Diagnostics.CodeAnalysis;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// Sends requests to the coordinator of one group or transactional id. Looks the coordinator up on demand,
/// and again after it has moved or failed.
/// </summary>
internal sealed class CoordinatorLink(
    ClusterClient cluster, string key, sbyte keyType = CoordinatorLink.Group)
{
    public const sbyte Group = 0;
    public const sbyte Transaction = 1;

    private const short VersionMin = 4;    // batched FindCoordinator; Kafka 3.0

    private NodeId _node = NodeId.None;

    public string GroupId => key;

    /// <summary>The cached coordinator; None if it must be looked up.</summary>
    public NodeId Node => _node;

    /// <summary>
    /// True if a request may take effect despite the error. A coordinator that lost leadership or timed
    /// out on replication cannot know whether its write survives.
    /// </summary>
    public static bool MayHideSuccess(ErrorCode error) => error is
        ErrorCode.NotCoordinator or ErrorCode.CoordinatorNotAvailable or ErrorCode.RequestTimedOut
        or ErrorCode.UnknownServerError;

    /// <summary>Sends a request once. The timeout includes the coordinator lookup.</summary>
    /// <remarks>
    /// Lookups end in any order, so a member's join could follow its leave. The request is therefore dropped
    /// if <paramref name="isObsolete"/> returns true after the lookup.
    /// </remarks>
    public async EngineTask<CoordinatorOutcome<TResponse>> Send<TResponse>(
        IRequest request, RequestOptions terms, ConnectionLane lane = ConnectionLane.Prompt,
        Func<bool>? isObsolete = null)
        where TResponse : class, IResponse<TResponse>
    {
        var deadline = cluster.Shard.Now.PlusMs(terms.TimeoutMs);
        if (_node == NodeId.None && await Find(deadline) is var error && error != ErrorCode.None)
        {
            return new CoordinatorOutcome<TResponse>(error, null, WasSent: false);
        }
        var leftMs = deadline.MsSince(cluster.Shard.Now);
        if (leftMs <= 0 || isObsolete?.Invoke() == true)
        {
            return new CoordinatorOutcome<TResponse>(ErrorCode.RequestTimedOut, null, WasSent: false);
        }
        var node = _node;
        var outcome = await cluster.Send<TResponse>(node, request, terms with { TimeoutMs = leftMs }, lane);
        if (outcome.HasFailed && node == _node)
        {
            Forget();
        }
        return new CoordinatorOutcome<TResponse>(outcome.Error, outcome.Response, outcome.WasSent);
    }

    /// <summary>
    /// Sends a request that is harmless to repeat, and retries retriable errors until the timeout.
    /// </summary>
    public async EngineTask<AdminResult<TResponse>> Ask<TResponse>(
        IRequest request, long timeoutMs, Func<TResponse, (ErrorCode, string?)> errorOf)
        where TResponse : class, IResponse<TResponse>
    {
        var deadline = cluster.Shard.Now.PlusMs(timeoutMs);
        var backoff = cluster.NewBackoff("client.group-retry");
        AdminResult<TResponse> result;
        do
        {
            var reply = await Send<TResponse>(request, new RequestOptions(cluster.LeftMs(deadline)));
            result = reply.TryResponse(out var response)
                ? AdminResult<TResponse>.Of([errorOf(response)], response)
                : AdminResult<TResponse>.Failed(reply.Error);
            OnResponse(result.Error);
        }
        while (await cluster.PauseToRetry(result.Error, backoff, deadline));

        return result;
    }

    /// <summary>
    /// Sends a request, retries retriable errors until the timeout, and discards the response.
    /// </summary>
    public async EngineTask SendWithRetries<TResponse>(
        IRequest request, RequestOptions terms, Func<TResponse, ErrorCode> errorOf)
        where TResponse : class, IResponse<TResponse>
    {
        var deadline = cluster.Shard.Now.PlusMs(terms.TimeoutMs);
        var backoff = cluster.NewBackoff("client.tell-retry");
        ErrorCode error;
        do
        {
            var left = terms with { TimeoutMs = cluster.LeftMs(deadline) };
            var reply = await Send<TResponse>(request, left);
            error = reply.TryResponse(out var response) ? errorOf(response) : reply.Error;
            OnResponse(error);
        }
        while (await cluster.PauseToRetry(error, backoff, deadline));
    }

    /// <summary>
    /// Drops the cached coordinator if a response's error says that it has moved or is unavailable.
    /// </summary>
    public void OnResponse(ErrorCode error)
    {
        if (error is ErrorCode.NotCoordinator or ErrorCode.CoordinatorNotAvailable)
        {
            cluster.Shard.Trace.Mark("client.coordinator-moved");
            Forget();
        }
    }

    private void Forget()
    {
        _node = NodeId.None;
        cluster.OnMisled();
    }

    /// <summary>Retries FindCoordinator until the coordinator and its address are known.</summary>
    private async EngineTask<ErrorCode> Find(Instant deadline)
    {
        var backoff = cluster.NewBackoff("client.coordinator-retry");
        while (true)
        {
            var error = await FindOnce(deadline);
            if (!await cluster.PauseToRetry(error, backoff, deadline))
            {
                return error;
            }
        }
    }

    private async EngineTask<ErrorCode> FindOnce(Instant deadline)
    {
        var request = new FindCoordinatorRequest { KeyType = keyType, CoordinatorKeys = [key] };
        var outcome = await cluster.SendToAny<FindCoordinatorResponse>(
            request,
            new RequestOptions(cluster.LeftMs(deadline), VersionMin),
            isRepeatable: true,
            static reply => reply.Coordinators is [var only] ? only.ErrorCode : ErrorCode.None);
        if (!outcome.TryResponse(out var response))
        {
            return outcome.Error;
        }
        if (response.Coordinators.Find(one => one.Key == key) is not { } found)
        {
            return ErrorCode.UnknownServerError;
        }
        if (found.ErrorCode != ErrorCode.None)
        {
            return found.ErrorCode;
        }
        var node = new NodeId(found.NodeId);
        if (!cluster.Metadata.TryAddress(node, out _))
        {
            await cluster.Refresh(deadline);
        }
        _node = cluster.Metadata.TryAddress(node, out _) ? node : NodeId.None;
        return _node == NodeId.None ? ErrorCode.CoordinatorNotAvailable : ErrorCode.None;
    }
}

/// <summary>
/// The result of a request to a coordinator. The error says why there is no response. The caller must
/// check the error codes inside a response.
/// </summary>
internal readonly record struct CoordinatorOutcome<TResponse>(
    ErrorCode Error, TResponse? Response, bool WasSent)
    where TResponse : class, IResponse<TResponse>
{
    public bool TryResponse([NotNullWhen(true)] out TResponse? response)
    {
        response = Response;
        return response is not null;
    }
}
