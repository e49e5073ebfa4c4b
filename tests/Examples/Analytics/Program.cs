using System;
using System.Runtime.InteropServices;
using System.Threading.Tasks;
using Analytics;
using Confluent.Kafka;
using Streamiz.Kafka.Net;
using Streamiz.Kafka.Net.SerDes;

// With --unguarded, the job sets only EXACTLY_ONCE, and then loses and repeats results.
var isGuarded = args is not [_, "--unguarded"];
IStreamJob? job = (isGuarded ? args : args[..1]) switch
{
    ["word-count"] => new WordCount(),
    ["attribution"] => new Attribution(),
    _ => null,
};
if (job is null)
{
    await Console.Error.WriteLineAsync("Usage: Analytics word-count|attribution [--unguarded]");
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
    PollMs = 1_000,
};
if (isGuarded)
{
    // Streamiz keeps the records of a batch across a rebalance, and then reads them again.
    config.MaxPollRecords = 1;

    // After an error, Streamiz's orderly shutdown would commit the output of a half-processed record.
    config.InnerExceptionHandler = error =>
    {
        Console.Error.WriteLine(error);
        Environment.Exit(1);
        return ExceptionHandlerResponse.FAIL;
    };
}
var builder = new StreamBuilder();
job.Define(builder);

var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
using var termination = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal =>
{
    signal.Cancel = true;
    ended.TrySetResult();
});
using var stream = isGuarded
    ? new KafkaStream(builder.Build(), config, new FullRestoreSupplier(config))
    : new KafkaStream(builder.Build(), config);
stream.StateChanged += (_, state) =>
{
    if (state.Equals(KafkaStream.State.ERROR))
    {
        Environment.Exit(1);
    }
};
await stream.StartAsync();
await ended.Task;
return 0;
