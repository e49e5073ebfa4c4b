using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Testing;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>Runs a dialogue against a new cluster with one broker, which is real or simulated.</summary>
internal static class DialogueRuns
{
    private static readonly SemaphoreSlim RealPlaces = new(48);    // real dialogues mostly wait
    private static readonly SemaphoreSlim SimulatedPlaces = new(1);

    // Under load, librdkafka's send_offsets_to_transaction can wait forever, beyond its own timeout.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);


    private static readonly (string Name, int Partitions)[] Topics = [("t", 1), ("m", 3), ("other", 1)];

    private static readonly Dictionary<string, string> Settings = new()
    {
        ["group.initial.rebalance.delay.ms"] = "0",
        ["group.min.session.timeout.ms"] = "100",
        ["group.consumer.min.heartbeat.interval.ms"] = "100",
        ["group.consumer.heartbeat.interval.ms"] = "100",
        ["group.consumer.assignment.interval.ms"] = "0",
        ["transaction.abort.timed.out.transaction.cleanup.interval.ms"] = "500",
        ["broker.heartbeat.interval.ms"] = "1000",
        ["broker.session.timeout.ms"] = "60000",
        ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        ["super.users"] = "User:ANONYMOUS",
    };

    public static Task<List<string>> Simulated(Func<Talk, List<string>> dialogue) =>
        InTurn(SimulatedPlaces, () =>
        {
            List<string> lines = [];
            OneRun.Passes(
                cluster =>
                {
                    Array.ForEach(Topics, topic => cluster.CreateTopic(topic.Name, topic.Partitions));
                    lines = cluster.Call(host =>
                    {
                        using var talk = new Talk(host, "simulated");
                        return dialogue(talk);
                    });
                },
                Settings);
            return lines;
        });

    public static Task<List<string>> Real(Func<Talk, List<string>> dialogue) => InTurn(RealPlaces, () =>
    {
        var kafka = TestCluster.Start(settings: Settings).Result;
        try
        {
            Array.ForEach(Topics, topic => kafka.CreateTopic(topic.Name, topic.Partitions).Wait());
            using var talk = new Talk(null, kafka.BootstrapServers);
            return dialogue(talk);
        }
        finally
        {
            kafka.DisposeAsync().AsTask().Wait();
        }
    });

    private static async Task<List<string>> InTurn(SemaphoreSlim places, Func<List<string>> run)
    {
        await places.WaitAsync().ConfigureAwait(false);
        try
        {
            var running = Task.Factory.StartNew(run, TaskCreationOptions.LongRunning);
            return await running.WaitAsync(Patience).ConfigureAwait(false);
        }
        finally
        {
            places.Release();
        }
    }
}
