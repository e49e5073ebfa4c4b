using Confluent.Kafka;

namespace KafkaTests;

/// <summary>Writes a greeting for each name, at least once. Replace it with your own service.</summary>
public sealed class GreetingService(IConsumer<Ignore, string> names, IProducer<Null, string> greetings)
{
    public static ConsumerConfig Reading() => new()
    {
        GroupId = "greeter",
        AutoOffsetReset = AutoOffsetReset.Earliest,
        EnableAutoOffsetStore = false,
    };

    public async Task Run(CancellationToken stop)
    {
        names.Subscribe("names");
        while (true)
        {
            var name = names.Consume(stop);
            await greetings.ProduceAsync("greetings", new() { Value = $"Hello, {name.Message.Value}" }, stop);

            // Move this line above ProduceAsync and add a Commit, and the simulated test finds the lost name.
            names.StoreOffset(name);
        }
    }
}
