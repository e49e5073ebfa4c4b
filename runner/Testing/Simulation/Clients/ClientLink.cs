using System;
using System.Threading.Tasks;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Threads;
using EnginePartition = Testbed.Foundation.TopicPartition;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>The connections and the lifetime of one simulated client and of its dependent clients.</summary>
internal sealed class ClientLink
{
    private const int ClusterIdMs = 60_000;

    public ClientLink(ProcessHost host, RdKafkaSettings settings, bool isOfProgram)
    {
        (Host, Settings, IsOfProgram) = (host, settings, isOfProgram);
        Handlers = new HandlerQueue(Process);
        Notices = new ClientNotices(this);
        Terms = host.Calls.IsOfTest ? new ClientTerms() : ClientTerms.Of(host.Parts);
        Facts = ClientFacts.Of(host.Parts);
        Login = new ClientLogin(this);
        var hooks = new ConnectionOptions { OnConnect = Notices.OnConnect, IsAdmitted = Login.IsAccepted };
        Cluster = new ClusterClient(Shard, settings.Cluster(host.Cluster.Bootstrap, hooks));
        Name = $"{Cluster.Options.Connections.ClientId}#{Type}-{host.NextClientNumber()}";
    }

    /// <summary>Lets the parts of the client clean up.</summary>
    public Action? Closed { get; set; }

    public ProcessHost Host { get; }

    public RdKafkaSettings Settings { get; }

    /// <summary>True if a program has built the client with Confluent's own builder.</summary>
    public bool IsOfProgram { get; }

    public string Name { get; }

    public ClusterClient Cluster { get; }

    public HandlerQueue Handlers { get; }

    public ClientNotices Notices { get; }

    public ClientTerms Terms { get; }

    public ClientFacts Facts { get; }

    public ClientLogin Login { get; }

    public ServiceProcess Process => Host.Process;

    public IShard Shard => Host.Process.Shard;

    public string Type => Settings.Kind == ClientKind.Consumer ? "consumer" : "producer";

    public bool IsClosed => Cluster.IsClosed;

    /// <summary>The deadline of a request that starts now and has no timeout of its own.</summary>
    public Instant RequestDeadline => Shard.Now.PlusMs(Cluster.Options.RequestTimeoutMs);

    /// <summary>Call first in each method of the client.</summary>
    public void Enter()
    {
        Process.Enter();
        ObjectDisposedException.ThrowIf(IsClosed, typeof(IClient));
        Host.Calls.Failures.OnUsed(ClientFailures.Kafka);
    }

    /// <summary>Call first in a method with a timeout. Returns its deadline.</summary>
    public Instant Enter(TimeSpan timeout)
    {
        var ms = Timeouts.OfCall(timeout);
        Enter();
        return Shard.Now.PlusMs(ms);
    }

    /// <summary>
    /// Blocks the fiber. Returns false at the deadline, and if another thread disposes the client.
    /// </summary>
    public bool WaitUntil(Func<bool> condition, Instant deadline)
    {
        var leftMs = deadline == Instant.Never ? -1 : deadline > Shard.Now ? Cluster.LeftMs(deadline) : 0;
        return Process.WaitUntil(() => IsClosed || condition(), leftMs) && !IsClosed;
    }

    /// <summary>Waits in a background loop. Returns false if the client is closed by then.</summary>
    public async EngineTask<bool> Pause(long ms)
    {
        await Shard.Delay(ms);
        return !IsClosed;
    }

    /// <summary>
    /// Returns librdkafka's code for a partition that does not exist, or null. The controller's view counts,
    /// so that a lagging broker does not make a client give up.
    /// </summary>
    public ErrorCode? AbsenceOf(EnginePartition partition) =>
        Host.Cluster.PartitionCount(partition.Topic) switch
        {
            0 => Testbed.Node.Controller.TopicNames.Problem(partition.Topic) is null
                ? ErrorCode.UnknownTopicOrPart
                : ErrorCode.TopicException,
            var count when partition.Partition < 0 || partition.Partition >= count =>
                ErrorCode.Local_UnknownPartition,
            _ => null,
        };

    public async EngineTask<string?> FindClusterId(Instant deadline) =>
        await Cluster.FindBrokers(deadline) ? Cluster.Metadata.ClusterId : null;

    /// <summary>Called by serializers that name their schemas after the cluster.</summary>
    public Task<string?> ResolveClusterId() =>
        Process.Begin(() => FindClusterId(Shard.Now.PlusMs(ClusterIdMs)), static id => id);

    /// <summary>Drops the connections and the pending calls of handlers.</summary>
    public void Close()
    {
        Process.Enter();
        Handlers.Close();
        Cluster.Close();
        Closed?.Invoke();
    }
}
