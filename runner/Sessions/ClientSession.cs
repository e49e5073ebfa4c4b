using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Net;

namespace Testbed.Runner;

/// <summary>
/// Hosts a <see cref="ClusterClient"/> for one command on a shard (a single-threaded event loop). Client code
/// runs on the shard, and the command awaits the results from outside.
/// </summary>
internal sealed class ClientSession : IAsyncDisposable
{
    /// <summary>The time after which a command stops trying to reach a cluster or to find a topic.</summary>
    public const long QueryTimeoutMs = 10_000;

    private static readonly NodeId ClientNode = new(0);
    private readonly ShardHost _shard = new(new ShardOptions { Id = new ShardId(ClientNode, 0) });
    private readonly ClusterOptions _options;
    private ClusterClient? _cluster;    // set by the shard before it does anything else

    public ClientSession(IReadOnlyList<NetworkAddress> bootstrap, bool allowTopicCreation = false)
    {
        _options = new ClusterOptions
        {
            Bootstrap = bootstrap,
            AllowAutoTopicCreation = allowTopicCreation,
            Connections =
                new ConnectionOptions { ClientId = "testbed-cli", SetupTimeoutMs = QueryTimeoutMs / 2 },
        };
        _shard.Start(shard => _cluster = new ClusterClient(shard, _options));
    }

    /// <summary>
    /// Runs an async function on the shard. Rethrows its <see cref="CommandException"/> to the caller.
    /// </summary>
    public async Task<T> Run<T>(Func<ClusterClient, EngineTask<T>> workflow, CancellationToken cancel)
    {
        var result = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        _shard.Post(() => _ = Follow(workflow, result));
        var ended = await Task.WhenAny(result.Task, _shard.Completion).WaitAsync(cancel);
        if (ended == result.Task)
        {
            return await result.Task;
        }
        var error = await _shard.Completion;
        throw new InvalidOperationException("the client stopped before the operation completed", error);
    }

    /// <summary>Runs an admin query. Throws a <see cref="CommandException"/> if the query fails.</summary>
    public async Task<T> Query<T>(Func<Admin, EngineTask<AdminResult<T>>> query, CancellationToken cancel)
        where T : class
    {
        var result = await Run(cluster => query(new Admin(cluster)), cancel);
        return result.IsOk ? result.Value : throw ClientErrors.Of(result, _options.Bootstrap);
    }

    /// <summary>
    /// Like <see cref="Query"/>, for requests that change the cluster. Connects first, so that an unreachable
    /// cluster is reported quickly although the change has a long timeout.
    /// </summary>
    public async Task<T> Change<T>(Func<Admin, EngineTask<AdminResult<T>>> change, CancellationToken cancel)
        where T : class
    {
        await FindBrokers(cancel);
        return await Query(change, cancel);
    }

    /// <summary>Throws a <see cref="CommandException"/> if no broker responds.</summary>
    public Task FindBrokers(CancellationToken cancel) => Run(FindBrokers, cancel);

    /// <summary>Queues an action on the shard without waiting for it.</summary>
    public void Post(Action<ClusterClient> action) => _shard.Post(() => action(_cluster!));

    /// <summary>Closes all connections and ends the shard.</summary>
    public async ValueTask DisposeAsync()
    {
        _shard.Post(() =>
        {
            _cluster!.Close();
            _shard.Stop();
        });
        await _shard.Completion;
    }

    private async EngineTask<bool> FindBrokers(ClusterClient cluster) =>
        await cluster.FindBrokers(cluster.Shard.Now.PlusMs(QueryTimeoutMs))
            ? true
            : throw ClientErrors.Unreachable(_options.Bootstrap, ClientErrors.Words(cluster.LastFailure));

    /// <summary>
    /// Passes the result or a <see cref="CommandException"/> to the command. Any other exception stops the
    /// shard.
    /// </summary>
    private async EngineTask Follow<T>(
        Func<ClusterClient, EngineTask<T>> workflow, TaskCompletionSource<T> result)
    {
        try
        {
            result.SetResult(await workflow(_cluster!));
        }
        catch (CommandException error)
        {
            result.SetException(error);
        }
    }
}
