using Confluent.Kafka;
using Testbed.Testing;
using Testbed.Testing.Simulation;
using Xunit;

namespace KafkaTests;

public sealed class GreetingTests
{
    [ClusterProperty(MaxTest = 50)]
    public void Every_name_is_greeted_despite_faults(SimulatedCluster cluster, int[] numbers)
    {
        var names = numbers.Select(number => $"guest {number}").ToList();
        cluster.Run("greeter", host => new GreetingService(
            host.Consumer<Ignore, string>(GreetingService.Reading()),
            host.Producer<Null, string>(new ProducerConfig())).Run(host.Stopping));

        cluster.Produce("names", names);
        cluster.RunUntilQuiet();

        var expected = names.Select(name => $"Hello, {name}").ToHashSet();
        Assert.Equal(expected, cluster.ReadAll<Null, string>("greetings").ToHashSet());
    }

    [Fact]
    public async Task A_producer_retries_after_an_error_of_a_real_broker()
    {
        await using var kafka = await TestCluster.Start();
        var refusals = kafka.On(ApiKey.Produce).Answer(ErrorCode.NotEnoughReplicas).Times(2);
        var config = new ProducerConfig { BootstrapServers = kafka.BootstrapServers };
        using var producer = new ProducerBuilder<Null, string>(config).Build();

        var stored = await producer.ProduceAsync("names", new() { Value = "Ada" }, CancellationToken.None);

        Assert.Equal((0, 2), (stored.Offset.Value, refusals.Count));
    }
}
