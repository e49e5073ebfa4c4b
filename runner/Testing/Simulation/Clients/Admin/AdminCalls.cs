using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;
using EngineError = Testbed.Wire.ErrorCode;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>Sends the requests of a simulated admin client, and checks the options that they share.</summary>
internal sealed class AdminCalls(ClientLink link)
{
    private const int TimeoutMsMax = 3_600_000;

    public ClientLink Link => link;

    /// <exception cref="KafkaException">The request got no response.</exception>
    public static T ResponseOf<T>(CoordinatorOutcome<T> reply)
        where T : class, IResponse<T> => reply.Response ?? throw new KafkaException(ErrorOf(reply.Error));

    /// <summary>
    /// Converts the reason for a missing response. librdkafka waits for a broker that is down.
    /// </summary>
    public static Error ErrorOf(EngineError error) =>
        (error == EngineError.NetworkException ? EngineError.RequestTimedOut : error).ToConfluent();

    /// <summary>Fails the task and not the call, as librdkafka does for most invalid arguments.</summary>
    public static Task<T> Invalid<T>(string reason) => Task.FromException<T>(Errors.Invalid(reason));

    /// <summary>Decodes a bit set of authorized operations; null if the request did not ask for it.</summary>
    public static List<Confluent.Kafka.Admin.AclOperation>? Operations(int bits) => bits < 0
        ? null
        : [.. Enum.GetValues<Confluent.Kafka.Admin.AclOperation>().Where(one => (bits >> (int)one & 1) == 1)];

    /// <summary>Call first in each asynchronous call. Returns the end of its RequestTimeout.</summary>
    public Instant Enter(TimeSpan? timeout)
    {
        link.Enter();
        return link.Shard.Now.PlusMs(Checked(timeout, "RequestTimeout", least: 0));
    }

    public int OperationMs(TimeSpan? timeout) => Checked(timeout, "OperationTimeout", least: -1);

    /// <summary>Sends a request to the controller, and converts its response on a fiber.</summary>
    public Task<TResult> Ask<T, TResult>(IRequest request, Instant deadline, Func<T, TResult> convert)
        where T : class, IResponse<T> =>
        link.Process.Begin(() => ToController<T>(request, deadline), reply => convert(ResponseOf(reply)));

    /// <summary>Makes one call for each item, in order.</summary>
    public static async EngineTask<List<TResult>> Each<TItem, TResult>(
        List<TItem> items, Func<TItem, EngineTask<TResult>> call)
    {
        var results = new List<TResult>();
        foreach (var item in items)
        {
            results.Add(await call(item));
        }
        return results;
    }

    public async EngineTask<CoordinatorOutcome<T>> ToController<T>(IRequest request, Instant deadline)
        where T : class, IResponse<T>
    {
        if (deadline <= link.Shard.Now)
        {
            return new(EngineError.RequestTimedOut, null, WasSent: false);
        }
        var outcome = await link.Cluster.SendToController<T>(request, Terms(request, deadline));
        return new(outcome.Error, outcome.Response, outcome.WasSent);
    }

    /// <summary>Sends a request that changes nothing, until one of the brokers responds.</summary>
    public async EngineTask<CoordinatorOutcome<T>> ToAny<T>(IRequest request, Instant deadline)
        where T : class, IResponse<T>
    {
        var outcome = await link.Cluster.SendToAny<T>(request, Terms(request, deadline), isRepeatable: true);
        return new(outcome.Error, outcome.Response, outcome.WasSent);
    }

    /// <summary>Waits until the broker can be reached, and sends the request once.</summary>
    public async EngineTask<CoordinatorOutcome<T>> ToBroker<T>(int broker, IRequest request, Instant deadline)
        where T : class, IResponse<T>
    {
        while (link.Shard.Now < deadline && !link.Cluster.IsClosed)
        {
            var outcome = await link.Cluster.Send<T>(new NodeId(broker), request, Terms(request, deadline));
            if (outcome.WasSent)
            {
                return new(outcome.Error, outcome.Response, WasSent: true);
            }
            await link.Cluster.Refresh(deadline);
        }
        return new(EngineError.RequestTimedOut, null, WasSent: false);
    }

    /// <summary>
    /// Sends a request to a group's coordinator, and again if that has moved or is loading.
    /// </summary>
    public async EngineTask<CoordinatorOutcome<T>> ToCoordinator<T>(
        CoordinatorLink coordinator, IRequest request, Instant deadline, Func<T, EngineError> errorOf)
        where T : class, IResponse<T>
    {
        var backoff = link.Cluster.NewBackoff("client.group-retry");
        while (true)
        {
            var reply = await coordinator.Send<T>(request, Terms(request, deadline));
            var error = reply.Response is { } response ? errorOf(response) : reply.Error;
            coordinator.OnResponse(error);
            if (!await link.Cluster.PauseToRetry(error, backoff, deadline))
            {
                return reply;
            }
        }
    }

    /// <summary>Uses librdkafka's version of a request where a later version has another meaning.</summary>
    private RequestOptions Terms(IRequest request, Instant deadline) => new(
        link.Cluster.LeftMs(deadline),
        VersionMax: request switch
        {
            DeleteTopicsRequest or DescribeGroupsRequest => 4,
            OffsetFetchRequest => 7,
            MetadataRequest { IncludeClusterAuthorizedOperations: true } => 10,
            _ => short.MaxValue,
        });

    private int Checked(TimeSpan? timeout, string option, int least) =>
        (timeout?.TotalMilliseconds ?? link.Cluster.Options.RequestTimeoutMs) is var ms
            && ms >= least && ms <= TimeoutMsMax
            ? (int)ms
            : throw Errors.Invalid($"{option} must be between {least} and {TimeoutMsMax} ms.");
}
