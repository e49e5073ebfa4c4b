using Confluent.Kafka;

namespace KafkaTests.Worker;

/// <summary>Writes a greeting for each name, at least once. It knows nothing of Testbed.</summary>
public sealed class Greeter(IConfiguration settings) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var reading = settings.GetSection("Consumer").Get<ConsumerConfig>();
        var writing = settings.GetSection("Producer").Get<ProducerConfig>();
        using var names = new ConsumerBuilder<Ignore, string>(reading).Build();
        using var greetings = new ProducerBuilder<Null, string>(writing).Build();
        names.Subscribe("names");
        try
        {
            while (true)
            {
                var name = names.Consume(stoppingToken);
                var greeting = $"{settings["Greeting"]}, {name.Message.Value}";

                // Swap the next two lines, and the simulated test finds a name that is never greeted.
                await greetings.ProduceAsync("greetings", new() { Value = greeting }, stoppingToken);
                names.Commit(name);
            }
        }
        finally
        {
            names.Close();
        }
    }
}
