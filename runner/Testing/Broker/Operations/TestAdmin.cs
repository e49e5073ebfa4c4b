using System;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Net;
using Testbed.Wire;

namespace Testbed.Testing;

/// <summary>
/// Runs the operations of a test cluster, each with a short-lived client. That client uses the brokers' own
/// listener, so it needs no login and meets no rule.
/// </summary>
internal sealed class TestAdmin(BrokerSet brokers)
{
    /// <inheritdoc cref="RequestRules.OwnClientId"/>
    public const string ClientId = RequestRules.OwnClientId;

    public const long TimeoutMs = 30_000;
    public const long PollMs = 25;

    /// <summary>Returns the value of a call.</summary>
    /// <param name="result">The call's result.</param>
    /// <param name="action">Completes the sentence "The cluster cannot".</param>
    public static T Require<T>(AdminResult<T> result, string action)
        where T : class => result.IsOk ? result.Value : throw Failure(action, result.Error, result.Message);

    public static void Require(ErrorCode error, string action, string? message = null)
    {
        if (error != ErrorCode.None)
        {
            throw Failure(action, error, message);
        }
    }

    public Task Do(Func<ClusterClient, EngineTask> call, bool mayCreateTopics = false) => Run(
        async cluster =>
        {
            await call(cluster);
            return true;
        },
        mayCreateTopics);

    /// <exception cref="TestClusterException">The call has thrown, or the cluster has closed.</exception>
    public async Task<T> Run<T>(Func<ClusterClient, EngineTask<T>> call, bool mayCreateTopics = false)
    {
        var options = new ClusterOptions
        {
            Bootstrap = brokers.Serving.ConvertAll(
                static broker => new NetworkAddress(PortReservation.Host, broker.PeerPort)),
            Connections = new ConnectionOptions { ClientId = ClientId },
            AllowAutoTopicCreation = mayCreateTopics,
            RetryBackoffMs = 10,
            RetryBackoffMaxMs = 100,
        };
        var host = new ShardHost(new ShardOptions { Id = new ShardId(new NodeId(0), 0) });
        var (result, isDone) = (default(T), false);
        host.Start(shard => _ = Call(shard));
        using var closing = brokers.Closing.Register(host.Stop);
        var error = await host.Completion.ConfigureAwait(false);
        return isDone ? result! : throw new TestClusterException(error?.Message ?? "The cluster was closed.");

        // An exception stops the shard.
        async EngineTask Call(IShard shard)
        {
            result = await call(new ClusterClient(shard, options));
            isDone = true;
            host.Stop();
        }
    }

    private static TestClusterException Failure(string action, ErrorCode error, string? message) =>
        new($"The cluster cannot {action} ({error.KafkaName()}). {message}".TrimEnd());
}
