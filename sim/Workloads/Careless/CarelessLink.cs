using System;
using System.Collections.Generic;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim.Oracles;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Sends requests to the coordinator of one key. It sometimes loses a response, or sends an earlier request
/// again on a second connection, which looks like a zombie or a slow network to the broker.
/// </summary>
internal sealed class CarelessLink(CarelessClient client, sbyte keyType, string key)
{
    private const long TimeoutMs = 2_000;
    private const int RememberedMax = 12;

    private readonly List<Action> _repeats = [];
    private NodeId _coordinator = NodeId.None;

    private ClusterClient Cluster => client.Context.Cluster;

    /// <summary>Returns null if no response arrives, or if the coordinator is unavailable.</summary>
    public async EngineTask<TResponse?> Ask<TResponse>(
        IRequest request, short version, Func<TResponse, ErrorCode?>? errorOf = null)
        where TResponse : class, IResponse<TResponse>
    {
        _coordinator = _coordinator == NodeId.None ? await Find() : _coordinator;
        var outcome = await Send<TResponse>(() => _coordinator, request, version);
        if (outcome.Response is not { } response
            || CoordinatorTerm.IsUnavailable(errorOf?.Invoke(response) ?? ErrorCode.None))
        {
            if (outcome.Response is { } refusal
                && errorOf?.Invoke(refusal) == ErrorCode.CoordinatorLoadInProgress)
            {
                ListWhileLoading();
            }
            _coordinator = NodeId.None;
            return null;
        }
        return client.Slips() ? null : response;
    }

    /// <summary>Sends to any broker. A repetition asks <paramref name="broker"/> again.</summary>
    public EngineOp<RequestOutcome<TResponse>> Send<TResponse>(
        Func<NodeId> broker, IRequest request, short version)
        where TResponse : class, IResponse<TResponse>
    {
        var options = new RequestOptions(TimeoutMs, version, version);
        _repeats.Add(
            () => _ = Cluster.Send<TResponse>(broker(), request, options, ConnectionLane.Membership));
        _repeats.RemoveRange(0, Math.Max(0, _repeats.Count - RememberedMax));
        if (client.Slips())
        {
            (client.Random.Chance(1, 3) ? _repeats[^1] : client.OneOf<Action>(_repeats))();
        }
        return Cluster.Send<TResponse>(broker(), request, options);
    }

    /// <summary>A load is so short that few other lists meet one.</summary>
    private void ListWhileLoading()
    {
        var options = new RequestOptions(TimeoutMs);
        if (keyType == CoordinatorLink.Group)
        {
            _ = Cluster.Send<ListGroupsResponse>(_coordinator, new ListGroupsRequest(), options);
        }
        else
        {
            _ = Cluster.Send<ListTransactionsResponse>(_coordinator, new ListTransactionsRequest(), options);
        }
    }

    private async EngineTask<NodeId> Find()
    {
        var version = client.Version(keyType == CoordinatorLink.Group ? 0 : 1, 6);
        var request = new FindCoordinatorRequest
        {
            KeyType = keyType,
            Key = version < 4 ? key : "",
            CoordinatorKeys = version < 4 ? [] : ["another", key],
        };
        var outcome = await Cluster.SendToAny<FindCoordinatorResponse>(
            request, new RequestOptions(TimeoutMs, version, version), isRepeatable: true);
        var found = new NodeId(
            (version < 4 ? outcome.Response?.NodeId : outcome.Response?.Coordinators[1].NodeId) ?? -1);
        if (found != NodeId.None && !Cluster.Metadata.TryAddress(found, out _))
        {
            await Cluster.Refresh(Cluster.Shard.Now.PlusMs(TimeoutMs));
        }
        Cluster.OnMisled();    // the next search asks another broker, whose metadata may be newer
        return found;
    }
}
