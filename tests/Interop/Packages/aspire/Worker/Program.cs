// A service that writes to all partitions while a broker dies, and asks the registry.
using Confluent.Kafka;

var config = new ProducerConfig { BootstrapServers = Variable("ConnectionStrings__kafka") };
using var producer = new ProducerBuilder<Null, string>(config).Build();
using var http = new HttpClient();

var before = await WriteToAll();
using var killed = await http.PostAsync($"{Variable("CONTROL_URL")}/brokers/1/kill", content: null);
var after = await WriteToAll();
var subjects = await http.GetStringAsync($"{Variable("KAFKA_SCHEMA_REGISTRY_URL")}/subjects");

return killed.IsSuccessStatusCode && before is [0, 0, 0] && after is [1, 1, 1] && subjects == "[]" ? 0 : 1;

static string? Variable(string name) => Environment.GetEnvironmentVariable(name);

Task<long[]> WriteToAll() => Task.WhenAll(Enumerable.Range(0, 3).Select(async index =>
{
    var stored = await producer.ProduceAsync(new TopicPartition("orders", index), new() { Value = "a book" });
    return stored.Offset.Value;
}));
