using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;
using Testbed.Net;
using Testbed.Wire;

namespace Testbed.Operations.Sessions;

/// <summary>
/// Hosts a <see cref="ClusterClient"/> for one command on a shard (a single-threaded event loop). Client code
/// runs on the shard, and the command awaits the results from outside.
/// </summary>
internal sealed class ClientSession : IAsyncDisposable
{
    /// <summary>The time after which a command stops trying to reach a cluster or to find a topic.</summary>
    public const long QueryTimeoutMs = 10_000;

    /// <summary>The time for which a command waits for the controller to make a change.</summary>
    public const long ChangeTimeoutMs = 20_000;

    private static readonly NodeId ClientNode = new(0);
    private readonly ShardHost _shard;
    private readonly ClientSecurity? _security;    // null in the console, which has no --command-config
    private readonly ClusterOptions _options;
    private readonly long? _waitMs;    // for the first broker, if a client setting says so
    private ClusterClient? _cluster;    // set by the shard before it does anything else

    public ClientSession(ClusterTarget target, bool allowTopicCreation = false)
        : this(target, Load(target), allowTopicCreation)
    {
    }

    /// <summary>Creates the session of a user of the web console.</summary>
    public ClientSession(NetworkAddress broker, ConnectionSecurity security, int responseBytesMax)
        : this(OptionsOf(
            [broker],
            new() { ClientId = "testbed-console", Security = security, ResponseBytesMax = responseBytesMax }))
    {
    }

    private ClientSession(ClusterTarget target, ClientSecurity security, bool allowTopicCreation)
        : this(
            ConnectionSettings.Apply(
                OptionsOf(
                    target.Bootstrap,
                    new() { ClientId = "testbed-cli", Security = security.Connections }) with
                {
                    AllowAutoTopicCreation = allowTopicCreation,
                    IsOfControllers = target.IsOfControllers,
                },
                target.Settings),
            ConnectionSettings.WaitMs(target.Settings)) => _security = security;

    private ClientSession(ClusterOptions options, long? waitMs = null)
    {
        _waitMs = waitMs;
        _options = options;
        _shard = new ShardHost(new ShardOptions { Id = new ShardId(ClientNode, 0) });
        _shard.Start(shard => _cluster = new ClusterClient(shard, _options));
    }

    /// <summary>
    /// If true, a caller goes on on the shard's thread after each result, and must not block it. A series of
    /// short queries then needs no switch of threads.
    /// </summary>
    public bool KeepsCallers { get; init; }

    public ConnectionSecurity Security => _options.Connections.Security;

    public bool IsOfControllers => _options.IsOfControllers;

    private string? LoginFailure => _security is not null && _cluster!.LoginProblem is { } problem
        ? $"logging in has failed: {problem.TrimEnd('.')}. Check --command-config."
        : null;

    /// <summary>
    /// Runs an async function on the shard. Rethrows its <see cref="CommandException"/> to the caller.
    /// </summary>
    public async Task<T> Run<T>(Func<ClusterClient, EngineTask<T>> workflow, CancellationToken cancel)
    {
        var result = new TaskCompletionSource<T>(
            KeepsCallers ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously);
        _shard.Post(() => _ = Follow(workflow, result));
        var ended = await Task.WhenAny(result.Task, _shard.Completion).WaitAsync(cancel);
        if (ended == result.Task)
        {
            return await result.Task;
        }
        var error = await _shard.Completion;
        throw new InvalidOperationException("the client stopped before the operation completed", error);
    }

    /// <summary>Runs a check or a procedure. Its stop becomes a <see cref="CommandException"/>.</summary>
    public Task<T> Maintain<T>(Func<ClusterQueries, EngineTask<T>> work, CancellationToken cancel) => Run(
        async cluster =>
        {
            try
            {
                return await work(new ClusterQueries(cluster) { Explain = it => Explain(it, cluster) });
            }
            catch (MaintenanceException error)
            {
                throw new CommandException(error.Message);
            }
        },
        cancel);

    /// <inheritdoc cref="Maintain"/>
    public Task Apply(Func<ClusterQueries, EngineTask> work, CancellationToken cancel) => Maintain(
        async queries =>
        {
            await work(queries);
            return true;
        },
        cancel);

    /// <summary>Runs an admin query. Throws a <see cref="CommandException"/> if the query fails.</summary>
    public Task<T> Query<T>(Func<Admin, EngineTask<AdminResult<T>>> query, CancellationToken cancel)
        where T : class => Run(
        async cluster => await query(new Admin(cluster)) is var result && result.IsOk
            ? result.Value
            : throw ClientErrors.Of(result, cluster),
        cancel);

    /// <summary>Like <see cref="Retry"/>, but throws a <see cref="CommandException"/> on failure.</summary>
    public async Task<T> Query<T>(
        Func<Admin, EngineTask<AdminResult<T>>> query, long retryMs, CancellationToken cancel)
        where T : class
    {
        var result = await Retry(query, retryMs, cancel);
        return await Query<T>(async _ => result, cancel);
    }

    /// <summary>
    /// Runs a query that changes nothing. Repeats it after a retriable error, as during an election or while
    /// the metadata still lists a stopped broker.
    /// </summary>
    public Task<AdminResult<T>> Retry<T>(
        Func<Admin, EngineTask<AdminResult<T>>> query, long retryMs, CancellationToken cancel)
        where T : class => Run(
        async cluster =>
        {
            var (deadline, backoff) = (cluster.Shard.Now.PlusMs(retryMs), cluster.NewBackoff("command"));
            var result = await query(new Admin(cluster));
            while (cluster.LoginProblem is null && !IsOfControllers
                && await cluster.PauseToRetry(result.Error, backoff, deadline)
                && await cluster.Refresh(deadline))
            {
                result = await query(new Admin(cluster));
            }
            return result;
        },
        cancel);

    /// <summary>
    /// Runs an admin request that changes the cluster. Connects first, so that an unreachable
    /// cluster is reported quickly although the change has a long timeout.
    /// </summary>
    public async Task<T> Change<T>(Func<Admin, EngineTask<AdminResult<T>>> change, CancellationToken cancel)
        where T : class
    {
        if (!IsOfControllers)
        {
            await FindBrokers(cancel);
        }
        return await Query(change, cancel);
    }

    /// <summary>Throws a <see cref="CommandException"/> if no broker responds.</summary>
    public Task FindBrokers(CancellationToken cancel) => Run(FindBrokers, cancel);

    /// <summary>Creates a producer, and waits until it knows the topic's partitions.</summary>
    public Task<Producer> OpenProducer(ProducerOptions options, string topic, CancellationToken cancel) =>
        Run(async cluster =>
        {
            var producer = new Producer(cluster, options);
            return await producer.Prepare(topic, cluster.Shard.Now.PlusMs(QueryTimeoutMs)) switch
            {
                ErrorCode.None => producer,
                ErrorCode.NetworkException or ErrorCode.RequestTimedOut =>
                    throw ClientErrors.Unreachable(
                        _options.Bootstrap, ClientErrors.Words(cluster.LastFailure)),
                var error => throw ClientErrors.OfTopic(topic, error),
            };
        }, cancel);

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
        _security?.Dispose();
    }

    private static ClusterOptions OptionsOf(
        IReadOnlyList<NetworkAddress> bootstrap, ConnectionOptions connections) => new()
    {
        Bootstrap = bootstrap,
        AllowAutoTopicCreation = false,
        Connections = connections with { SetupTimeoutMs = QueryTimeoutMs / 2 },
    };

    private static ClientSecurity Load(ClusterTarget target)
    {
        try
        {
            return new ClientSecurity(target.Settings);
        }
        catch (SecuritySettingException error)
        {
            throw new CommandException($"--command-config: {error.Message}", ExitCode.Usage);
        }
    }

    private string Explain(AdminResult<object> failure, ClusterClient cluster) =>
        LoginFailure ?? ClientErrors.Of(failure, cluster).Message;

    private async EngineTask<bool> FindBrokers(ClusterClient cluster) =>
        await cluster.FindBrokers(cluster.Shard.Now.PlusMs(_waitMs ?? QueryTimeoutMs))
            ? true
            : throw ClientErrors.Unreachable(_options.Bootstrap, ClientErrors.Words(cluster.LastFailure));

    /// <summary>
    /// Passes the result or a <see cref="CommandException"/> to the command, with a failed login as the cause
    /// if there is one. Any other exception stops the shard.
    /// </summary>
    private async EngineTask Follow<T>(
        Func<ClusterClient, EngineTask<T>> workflow, TaskCompletionSource<T> result)
    {
        try
        {
            if (_waitMs is not null && !IsOfControllers)
            {
                await FindBrokers(_cluster!);
            }
            result.SetResult(await workflow(_cluster!));
        }
        catch (CommandException error)
        {
            result.SetException(LoginFailure is { } words ? new CommandException(words) : error);
        }
    }
}
