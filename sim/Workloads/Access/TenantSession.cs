using System;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim.Oracles;
using Testbed.Sim.Plans;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>
/// One connection of a tenant. It sends single requests without retries, and reports each response to the
/// oracles. It names topics instead of their ids, so that every error shows whether access was granted.
/// </summary>
internal sealed class TenantSession(
    ClientContext client,
    TenantCall login,
    BrokerConnection connection,
    SecurityPlan security,
    AccessOracles oracles)
{
    private const int TimeoutMs = 5_000;
    private const int ThrottleMsMax = 1_500;    // after a longer throttle time the tenant reconnects
    private const short NamesVersionMax = 12;
    private const int RequestsMax = 40;
    private const int ValueBytesMax = 2_000;
    private const int FetchBytesMax = 4_000;

    private readonly Prng _random = client.Shard.Random("workload");
    private readonly TenantPlan _plan = login.Tenant;
    private readonly ClientFetchSession _session = new();
    private TenantCall? _throttledFetch;    // the last fetch, if it was throttled
    private long _highWatermark;

    /// <summary>Sends requests until one fails. The password has this generation.</summary>
    public async EngineTask Run(int generation)
    {
        var left = _random.Between(1, _random.Chance(1, 2) ? RequestsMax : RequestsMax / 10);
        while (left-- > 0 && client.Expected.IsWorkTime && await SendTwo(generation))
        {
            await client.Shard.Delay(_random.Between(1, _plan.PauseMsMax));
        }
        if (connection is { LoginProblem: { } problem, LastFailure: CloseReason.Authentication })
        {
            // If a broker accepts a wrong SCRAM proof, the client rejects the broker's signature.
            var isAccepted = problem.Contains("could not prove", StringComparison.Ordinal);
            client.Shard.Trace.Mark("client.login-refused");
            oracles.Logins.OnLogin(login, generation, isAccepted);
        }
    }

    /// <summary>
    /// Sends a request and a probe at once, because the client library would wait for the throttle time by
    /// itself. The probe shows when the broker reads the connection again. Returns false to end the session.
    /// </summary>
    private async EngineTask<bool> SendTwo(int generation)
    {
        var call = login with { SentAt = client.Expected.Now };
        var first = _random.Below(_plan.TriesAllApis ? 40 : 20) switch
        {
            < 9 => Produce(call),
            < 17 => Fetch(call),
            < 19 => Describe(call),
            >= 20 => new PermissionProbes(client, call, connection, oracles.Acls).SendAny(_random),
            _ => security is { HasAuthorizer: true, AllowsWithoutAcl: false } ? Grant(call) : Describe(call),
        };
        var probe = connection.Send<MetadataResponse>(
            new MetadataRequest { Topics = [] }, new RequestOptions(2 * TimeoutMs));
        if (await first is not { ThrottleTimeMs: var throttleMs })
        {
            return false;
        }
        oracles.Logins.OnLogin(login, generation, isAccepted: true);
        oracles.Logins.OnAnswered(call);
        if (throttleMs > ThrottleMsMax)
        {
            return false;
        }
        var outcome = await probe;
        if (outcome.TryResponse(out var response))
        {
            oracles.Quotas.OnNextResponse(call, throttleMs);
            oracles.Quotas.OnResponse(call, null, 0, response.ThrottleTimeMs);
        }
        else if (throttleMs > 0 && outcome.Status == RequestStatus.TimedOut)
        {
            oracles.Delays.OnNoResponse(call);
        }
        return outcome.HasResponse;
    }

    private async EngineTask<IResponse?> Produce(TenantCall call)
    {
        var batch = FillerBatch.Of(client.Shard, _random, ValueBytesMax);
        var request = new ProduceRequest
        {
            Acks = -1,
            TimeoutMs = TimeoutMs / 5,
            TopicData = [new() { Name = _plan.Topic, PartitionData = [new() { Records = batch }] }],
        };
        oracles.Quotas.OnRequest(call, QuotaRules.Produced);
        var response = await Send<ProduceResponse>(request);
        if (response is { Responses: [{ PartitionResponses: [var part] }] })
        {
            Report(call, AclOperation.Write, _plan.Topic, part.ErrorCode);
            oracles.Quotas.OnResponse(call, QuotaRules.Produced, batch.SizeBytes, response.ThrottleTimeMs);
        }
        return response;
    }

    private async EngineTask<IResponse?> Fetch(TenantCall call)
    {
        var request = new FetchRequest { MaxBytes = FetchBytesMax, MinBytes = 1, MaxWaitMs = 50 };
        var (partition, from) = (new TopicPartition(_plan.Topic, 0), _random.Below(_highWatermark + 1));
        var none = LeaderEpoch.None;
        _session.Fill(
            request, [new(partition, Uuid.Zero, new Offset(from), none, none, Offset.None, FetchBytesMax)]);
        oracles.Quotas.OnRequest(call, QuotaRules.Fetched);
        var response = await Send<FetchResponse>(request);
        _session.OnResponse(response);
        if (_throttledFetch is not null && response is not null
            && ClientFetchSession.IsSessionError(response.ErrorCode))
        {
            oracles.Delays.OnSessionLost(_throttledFetch);
        }
        _throttledFetch = response is { ThrottleTimeMs: > 0 } ? call : null;
        if (response is { Responses: [{ Partitions: [var part] }] })
        {
            _highWatermark = long.Max(0, part.HighWatermark);
            Report(call, AclOperation.Read, _plan.Topic, part.ErrorCode);
            var bytes = part.Records.SizeBytes;
            oracles.Quotas.OnResponse(call, QuotaRules.Fetched, bytes, response.ThrottleTimeMs);
        }
        else if (response is { ErrorCode: ErrorCode.None })
        {
            oracles.Quotas.OnResponse(call, QuotaRules.Fetched, 0, response.ThrottleTimeMs);
        }
        return response;
    }

    /// <summary>Asks for the tenant's topic, or lists all topics that it may describe.</summary>
    private async EngineTask<IResponse?> Describe(TenantCall call)
    {
        var request = new MetadataRequest
        {
            Topics = _random.Chance(1, 3) ? null : [new() { Name = _plan.Topic }],
            AllowAutoTopicCreation = false,
        };
        var response = await Send<MetadataResponse>(request);
        foreach (var topic in response?.Topics ?? [])
        {
            Report(call, AclOperation.Describe, topic.Name!, topic.ErrorCode);
        }
        return response;
    }

    /// <summary>Tries to create an ACL. The broker forwards this request under its own login.</summary>
    private async EngineTask<IResponse?> Grant(TenantCall call)
    {
        var creation = new CreateAclsRequestAclCreation
        {
            ResourceType = (sbyte)AclResource.Topic,
            ResourceName = _plan.Topic,
            ResourcePatternType = (sbyte)AclPattern.Literal,
            Principal = SimUsers.Principal(_plan.User),
            Host = Acl.Wildcard,
            Operation = (sbyte)AclOperation.All,
            PermissionType = (sbyte)AclPermission.Allow,
        };
        var response = await Send<CreateAclsResponse>(new CreateAclsRequest { Creations = [creation] });
        if (response?.Results.Any(static result => result.ErrorCode == ErrorCode.None) == true)
        {
            oracles.Acls.OnTenantAltered(call);
        }
        return response;
    }

    private async EngineTask<TResponse?> Send<TResponse>(IRequest request)
        where TResponse : class, IResponse<TResponse>
    {
        var terms = new RequestOptions(TimeoutMs, VersionMax: NamesVersionMax);
        return (await connection.Send<TResponse>(request, terms)).Response;
    }

    private void Report(TenantCall call, AclOperation operation, string topic, ErrorCode error)
    {
        var isAllowed = error != ErrorCode.TopicAuthorizationFailed;
        client.Shard.Trace.Mark(isAllowed ? "client.access-allowed" : "client.access-denied");
        oracles.Acls.OnDecision(call, operation, topic, isAllowed);
    }
}
