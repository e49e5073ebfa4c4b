using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using System.Text.RegularExpressions;
using System.Threading;
using System.Threading.Tasks;
using Confluent.Kafka;
using Testbed.Testing.Simulation.Clients;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>
/// One run of a script with one of the libraries: the client under test and the clients around it.
/// </summary>
internal sealed class Scene
{
    /// <summary>The serializers of the client under test throw for this value.</summary>
    public const string Poison = "poison";

    /// <summary>Records then stay in the queue until Flush or the end of their transaction.</summary>
    public const string Lingers = "linger.ms=250000";

    private const int Slices = 4;

    private readonly Script _script;
    private readonly ConcurrentQueue<string> _notes = new();
    private IClient? _client;
    private IConsumer<string, string>? _rival;
    private IProducer<string, string>? _open;
    private bool _hasMarkers;

    public Scene(Talk talk, Script script, int pauseMs)
    {
        (Talk, _script, Pause) = (talk, script, TimeSpan.FromMilliseconds(pauseMs));
        if (HasClient)
        {
            talk.Fill(3);
            Write(Talk.M[1], "m1");
            talk.Consumer("group.id=idle").Commit([Talk.At(1)]);
            _client = new SceneClients(this, script).Build();
            Settle();
        }
    }

    public Talk Talk { get; }

    /// <summary>The time after each step, in which the background work of the clients must end.</summary>
    public TimeSpan Pause { get; }

    public ConsumeResult<string, string> LastResult { get; private set; } =
        new() { TopicPartitionOffset = Talk.At(0), Message = new() };

    /// <summary>True if a rebalance has failed. librdkafka may not recover, so the script ends.</summary>
    public bool IsStuck { get; private set; }

    public IConsumer<string, string> Observer => field ??= Talk.Consumer(Talk.Uncommitted);

    private IProducer<string, string> Writer => field ??= Talk.Producer();

    private bool HasClient => _script.Client != typeof(IClient);

    public static bool IsIncremental(string setting) =>
        setting.EndsWith("sticky") || setting.EndsWith("=consumer");

    /// <summary>Returns the result of a step, and what the handlers saw until the end of the pause.</summary>
    public string Play(ScriptStep step)
    {
        Talk.Busy = _client;
        var result =
            Dump.Of(Talk.Within(TimeSpan.FromSeconds(15) + (8 * Pause), () => Outcome(() => step.Run(this))));
        Settle();
        while (!IsStuck && _notes.TryDequeue(out var note))
        {
            result += $"; {note}";
        }
        return result;
    }

    public void Note(string handler, params object?[] values) =>
        _notes.Enqueue($"{handler} {Dump.Of(values)}");

    public object? Call(MethodInfo member, object?[] arguments)
    {
        // librdkafka would take a change of the assignment as the answer to a rebalance that waits.
        if (member.Name.EndsWith("ssign") && !TryFinishRebalance())
        {
            return null;
        }

        // librdkafka's Close may commit the offset of a fetched transaction marker, past unread records.
        if (member.Name == "Close" && _hasMarkers && _client is IConsumer<string, string> closing)
        {
            closing.Pause(closing.Assignment);
        }
        Talk.IsReleasing = member.Name == "Close" && _script.Settings.Any(IsIncremental);
        var result = Outcome(() => Invoke(member, arguments));
        return member.Name switch
        {
            "Consume" => Consumed(result),
            "Close" or "Dispose" => new[] { result, Replace() },
            "OffsetsForTimes" => Regex.Replace(    // leaves out the leader epochs
                Dump.Of(result), @"(?<digit>\d)e[-\d]*", "${digit}", RegexOptions.NonBacktracking),

            // A broker has either code for a topic that it is creating.
            "GetMetadata" => Dump.Of(result).Replace("LeaderNotAvailable", "UnknownTopicOrPart"),
            "get_Name" => $"{result}".Split('-')[0],
            "get_MemberId" or "ClusterId" when result is string id => id.Length > 0,
            _ => result,
        };
    }

    public Action<DeliveryReport<string, string>> OnDelivery(bool throws) => report =>
    {
        Note("delivered", report, report.Error);
        if (throws)
        {
            Broken.Throw();
        }
    };

    public CancellationToken TokenForPause() => Talk.Own(new CancellationTokenSource(Pause, Talk.Time)).Token;

    public void Write(TopicPartition to, string value) =>
        Writer.ProduceAsync(to, new() { Value = value, Timestamp = Talk.Stamp(5) }).Wait();

    /// <summary>Writes a record in a new transaction, or ends the open one.</summary>
    public void ToggleTransaction(bool commits)
    {
        if (_open is null)
        {
            _open = Talk.Begun(SceneClients.Completed([]));
            _open.ProduceAsync(Talk.T0, new() { Value = "in doubt", Timestamp = Talk.Stamp(6) }).Wait();
            return;
        }
        (commits ? _open.CommitTransaction : (Action)_open.AbortTransaction)();
        (_open, _hasMarkers) = (null, true);
    }

    public void Configure(string name, string value) => Talk.Admin
        .IncrementalAlterConfigsAsync(new() { [TalkSteps.Topic] = [new() { Name = name, Value = value }] })
        .Wait();

    public List<string> ReadAll()
    {
        Talk.ReadAll();
        return Talk.Lines;
    }

    /// <summary>
    /// Only the eager assignors share partitions out in one way, by the order of the client ids.
    /// </summary>
    public void ToggleRival()
    {
        // The first fetch of a waiting assignment would race with the heartbeat that revokes it.
        if (!TryFinishRebalance())
        {
            return;
        }
        if (_rival is not null)
        {
            _rival.Close();
            _rival = null;
            return;
        }
        var protocol = _script.Settings.Where(IsIncremental).Select(
            static one => one.Replace("@rival", "group.protocol"));
        _rival = Talk.Consumer(
            SceneClients.Completed([.. protocol, Talk.Manual, "client.id=a", "fetch.wait.max.ms=30000"]));
        _rival.Subscribe(protocol.Any() && _client is not IAdminClient ? ["other"] : ["t", "m"]);
    }

    private static object? Outcome(Func<object?> call)
    {
        try
        {
            return call();
        }
        catch (Exception error) when (error is not Xunit.Sdk.XunitException)
        {
            return error;
        }
    }

    private bool TryFinishRebalance()
    {
        if (_script.Calls("Subscribe"))
        {
            Note("before", Consumed(Outcome(() => ((IConsumer<string, string>)_client!).Consume(Pause))));
        }
        return !IsStuck;
    }

    private void Settle()
    {
        for (var slice = 0; HasClient && slice < Slices; slice++)
        {
            Talk.Sleep((int)Pause.TotalMilliseconds / Slices);
            while (Outcome(() => _rival?.Consume(0)) is not null)
            {
            }
        }
    }

    /// <summary>Calls an extension method through its replacement, as a rewritten program does.</summary>
    private object? Invoke(MethodInfo member, object?[] arguments)
    {
        var values = Array.ConvertAll(arguments, one => one is ScriptStep late ? late.Run(this) : one);
        var target = member.IsStatic && _client is SimulatedClient
            ? ClientMembers.OverStrings(typeof(ClientExtensionShims).GetMethod(member.Name)!)
            : member;
        var result = target.Invoke(
            _client,
            BindingFlags.DoNotWrapExceptions,
            null,
            member.IsStatic ? [_client, .. values] : values,
            null);
        if (result is not Task task)
        {
            return result;
        }

        // Without a background poll or with lingering, the task of a record ends only in a later step.
        var endsLater = _script.Settings.Any(static one => one.Contains("background.poll") || one == Lingers);
        return Task.WaitAny([task], endsLater ? Pause : Talk.Long) < 0 ? "pending"
            : task.IsCompletedSuccessfully ? member.ReturnType.GetProperty("Result")?.GetValue(task)
            : new object?[] { task.Status, task.Exception?.InnerException };
    }

    /// <summary>
    /// Records of several partitions come in any order, so this reads them all and sorts them.
    /// </summary>
    private object? Consumed(object? first)
    {
        const int ResultsMax = 30;
        var consumer = (IConsumer<string, string>)_client!;
        List<object?> all = [first];
        while ((consumer.Assignment.Count > 1 || consumer.Subscription is not ([] or ["t"]))
            && all is { Count: < ResultsMax } and [.., not null])
        {
            all.Add(Outcome(() => consumer.Consume(Pause)));
        }
        all = [.. all.OrderBy(Dump.Of, StringComparer.Ordinal)];
        IsStuck = all.Exists(static one =>
            one is Exception and not (ConsumeException or OperationCanceledException or OverflowException));
        LastResult = all.OfType<ConsumeResult<string, string>>().LastOrDefault() ?? LastResult;
        return IsStuck ? all.OfType<Exception>().Select(static one => one.GetType().Name).Distinct() : all;
    }

    /// <summary>Makes one call to the closed client, and continues with a new one.</summary>
    private object? Replace()
    {
        var late = Outcome(() => _client!.AddBrokers(""));
        Talk.Release(_client!);
        _client = new SceneClients(this, _script).Build();
        return late;
    }
}
