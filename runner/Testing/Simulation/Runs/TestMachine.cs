using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Programs;
using Offset = Confluent.Kafka.Offset;

namespace Testbed.Testing.Simulation.Runs;

/// <summary>The machine on which the test creates topics, writes inputs and reads results.</summary>
internal sealed class TestMachine
{
    private const int Id = 1_000;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromMinutes(5);

    private readonly ScenarioRun _run;
    private readonly ServiceHost _host;
    private readonly Dictionary<string, Task> _feeds = [];    // the latest feed of each topic
    private readonly Dictionary<string, Dictionary<string, string>> _configs = [];    // by topic

    public TestMachine(ScenarioRun run)
    {
        _run = run;
        var options = new NodeOptions { WallOffsetMs = 0, DriftPpm = 0 };
        var node = run.World.AddNode(new NodeId(Id), static _ => { }, options);
        _host = new ServiceHost(run.NewHost("the test", node.Shard!, OnException));
        _host.Process.State = new ProgramProcess(Host);
        run.Parts.Add(this);
    }

    public ProcessHost Host => _host.Inner;

    /// <summary>The records that the test has passed to Produce, in that order.</summary>
    public List<FedInput> Inputs { get; } = [];

    /// <summary>The topics of those records, in the order of their first inputs.</summary>
    public List<InputTopic> InputTopics { get; } = [];

    /// <summary>The topics that the test has deleted, or whose records it has let expire.</summary>
    public HashSet<string> RemovedTopics { get; } = [];

    /// <summary>Set if a hazard writes the inputs of a topic.</summary>
    public IInputWriter? Writer { get; set; }

    public TestSchemas Schemas => new(this);

    /// <summary>Call only for a run whose test has begun.</summary>
    public static TestMachine Of(ScenarioRun run) => run.Parts.Get<TestMachine>();

    public T Call<T>(Func<ServiceHost, Task<T>> code)
    {
        Task<T>? task = null;
        _host.Process.Spawn(() => task = Start());
        _run.RunWhile(() => task is { IsCompleted: true } ? null : "a call of the test has not returned", 0);
        return task!.GetAwaiter().GetResult();

        async Task<T> Start() => await code(_host);
    }

    /// <summary>As <see cref="Call"/>, but no service starts meanwhile.</summary>
    public T SetUp<T>(Func<ServiceHost, Task<T>> code)
    {
        _run.IsSettingUp = true;
        var result = Call(code);
        _run.IsSettingUp = false;
        _run.LaunchAtNextWait();
        return result;
    }

    public void CreateTopic(string name, int partitions, IReadOnlyDictionary<string, string>? configs)
    {
        _configs[name] = configs?.ToDictionary() ?? [];
        SetUp(async host =>
        {
            using var admin = host.AdminClient([]);
            await CreateTopicWith(admin, name, partitions);
            return true;
        });
    }

    /// <summary>Creates a topic with the test's configs for it, and waits for all brokers.</summary>
    public async Task CreateTopicWith(IAdminClient admin, string name, int partitions)
    {
        var topic =
            new TopicSpecification { Name = name, NumPartitions = partitions, Configs = ConfigsOf(name) };
        while (!_run.Cluster.IsKnownEverywhere(name))
        {
            try
            {
                await (_run.Cluster.HasTopic(name)
                    ? Task.Delay(RetryPause, _host.Time)
                    : admin.CreateTopicsAsync([topic]));
            }
            catch (KafkaException error) when (IsPassing(error))
            {
                await Task.Delay(RetryPause, _host.Time);
            }
        }
    }

    public Dictionary<string, string> ConfigsOf(string topic) => _configs.GetValueOrDefault(topic, []);

    public void Feed<TKey, TValue>(string topic, List<Message<TKey, TValue>> messages)
    {
        var inputs = messages.ConvertAll(static message => new FedInput(message.Value));
        Inputs.AddRange(inputs);
        if (Schemas.TryEncode(topic, messages) is { } encoded)
        {
            Feed(topic, encoded, inputs);
        }
        else
        {
            Feed(topic, messages, inputs);
        }
    }

    private void Feed<TKey, TValue>(string topic, List<Message<TKey, TValue>> messages, List<FedInput> inputs)
    {
        var writer = Writer?.Topic == topic && messages.Count > 0 ? Writer : null;
        writer?.OnProduce();

        // A hazard that has deleted the topic creates it again by itself.
        if (!_run.Cluster.HasTopic(topic) && (Writer?.Topic != topic || FeedOf(topic).IsCompleted))
        {
            CreateTopic(topic, Math.Max(_run.GivenPlan.Scenario!.InputPartitions, 1), null);
        }
        Note(topic, messages);
        _run.Journal.UnstoredCount += messages.Count;
        var (earlier, done) = (_feeds.GetValueOrDefault(topic), new TaskCompletionSource());
        _feeds[topic] = done.Task;
        _host.Process.Spawn(() =>
        {
            _host.Process.WaitUntil(() => earlier is null or { IsCompleted: true });
            if (writer is null)
            {
                new InputFeed<TKey, TValue>(_host, _run.GivenPlan.Scenario!, topic, messages, inputs).Send();
            }
            else
            {
                writer.Write([.. messages.Zip(inputs, (one, fed) => EncodedInput.Of(topic, one, fed))]);
            }
            done.SetResult();
        });
    }

    private void Note<TKey, TValue>(string topic, List<Message<TKey, TValue>> messages)
    {
        if (messages.Count > 0 && !InputTopics.Exists(one => one.Name == topic))
        {
            var hasTimestamps = messages.Exists(static one => one.Timestamp != Timestamp.Default);
            InputTopics.Add(new InputTopic(topic, messages.Count, hasTimestamps));
        }
    }

    /// <summary>Completes when the inputs that the test has given for the topic so far are stored.</summary>
    public Task FeedOf(string topic) => _feeds.GetValueOrDefault(topic, Task.CompletedTask);

    public List<ConsumeResult<TKey, TValue>> Read<TKey, TValue>(string topic) => Call(host =>
    {
        var records = new List<ConsumeResult<TKey, TValue>>();
        var config = new ConsumerConfig
        {
            GroupId = "test", EnableAutoCommit = false, EnablePartitionEof = true, FetchWaitMaxMs = 1,
        };
        using var consumer = host.ConsumerBuilder<TKey, TValue>(config)
            .SetKeyDeserializer(Schemas.KeysOf<TKey>(topic))
            .SetValueDeserializer(Schemas.ValuesOf<TValue>(topic))
            .Build();
        for (var index = 0; index < _run.Cluster.PartitionCount(topic); index++)
        {
            consumer.Assign(new TopicPartitionOffset(topic, index, Offset.Beginning));
            while (Next(consumer) is var record && record is not { IsPartitionEOF: true })
            {
                records.Add(record ?? throw new TimeoutException($"{topic}-{index} cannot be read."));
            }
        }
        return Task.FromResult(records);
    });

    /// <summary>Skips the records that a hazard has added, because the test knows nothing of them.</summary>
    private ConsumeResult<TKey, TValue>? Next<TKey, TValue>(IConsumer<TKey, TValue> consumer)
    {
        try
        {
            var record = consumer.Consume(LookupTimeout);
            return record is { IsPartitionEOF: false } && Writer?.IsExtra(record.TopicPartitionOffset) == true
                ? Next(consumer)
                : record;
        }
        catch (ConsumeException error)
            when (Writer?.IsExtra(error.ConsumerRecord.TopicPartitionOffset) == true)
        {
            return Next(consumer);
        }
        catch (ConsumeException error) when (error.InnerException is { } cause)
        {
            var (part, type) = error.Error.Code == ErrorCode.Local_KeyDeserialization
                ? ("key", typeof(TKey))
                : ("value", typeof(TValue));
            var words =
                $"The {part} at {error.ConsumerRecord.TopicPartitionOffset} is no {type.Name}. Read it as "
                + $"the type that was written, or as Ignore. {cause.Message}";
            throw new ConsumeException(error.ConsumerRecord, new Error(error.Error.Code, words), cause);
        }
    }

    /// <summary>A broker may still be starting or be hit by a fault.</summary>
    private static bool IsPassing(KafkaException error) =>
        (error is CreateTopicsException refused ? refused.Results[0].Error : error.Error).Code
            is ErrorCode.Local_TimedOut or ErrorCode.RequestTimedOut or ErrorCode.TopicAlreadyExists
            or ErrorCode.InvalidReplicationFactor or ErrorCode.NotController;

    private void OnException(Exception error) =>
        _run.Fail(ScenarioPromises.TestPasses, "the test", error, new NodeId(Id));
}
