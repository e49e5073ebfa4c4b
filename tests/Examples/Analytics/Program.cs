using System;
using System.Runtime.InteropServices;
using System.Threading.Tasks;
using Analytics;
using Confluent.Kafka;
using Streamiz.Kafka.Net;
using Streamiz.Kafka.Net.Errors;
using Streamiz.Kafka.Net.SerDes;

IStreamJob? job = args switch
{
    ["word-count"] => new WordCount(),
    ["attribution"] => new Attribution(),
    _ => null,
};
if (job is null)
{
    await Console.Error.WriteLineAsync("Usage: Analytics word-count|attribution");
    return 2;
}

var config = new StreamConfig<StringSerDes, StringSerDes>
{
    ApplicationId = args[0],
    BootstrapServers = Environment.GetEnvironmentVariable("KAFKA") ?? "kafka.invalid:9092",
    AutoOffsetReset = AutoOffsetReset.Earliest,
    Guarantee = ProcessingGuarantee.EXACTLY_ONCE,
    ReplicationFactor = -1,
    StateDir = "state",
};
var builder = new StreamBuilder();
job.Define(builder);

var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
using var termination = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal =>
{
    signal.Cancel = true;
    ended.TrySetResult();
});
using var stream = new KafkaStream(builder.Build(), config);
stream.StateChanged += (_, state) =>
{
    if (state.Equals(KafkaStream.State.ERROR))
    {
        ended.TrySetException(new StreamsException("All stream threads have failed."));
    }
};
await stream.StartAsync();
await ended.Task;
return 0;
