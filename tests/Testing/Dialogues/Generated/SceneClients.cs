using System;
using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Testbed.Testing.Simulation.Clients;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>Builds the client under test with the settings and handlers of a script.</summary>
internal sealed class SceneClients(Scene scene, Script script) : ISerializer<string>, IDeserializer<string>
{
    /// <summary>No timer of a client may expire, because the length of a script's pauses varies.</summary>
    private static readonly string[] Timeless =
    [
        "auto.commit.interval.ms=0",
        "transaction.timeout.ms=600000",
        "topic.metadata.propagation.max.ms=1800000",
    ];

    private string[] Settings => Completed(Array.FindAll(script.Settings, static one => one[0] != '@'));

    public static string[] Completed(string[] settings) =>
    [
        .. Timeless,
        "fetch.wait.max.ms=150",
        "heartbeat.interval.ms=200",
        settings.Contains("group.protocol=consumer") ? "heartbeat.interval.ms=" : "session.timeout.ms=300000",
        .. settings,
    ];

    public IClient Build()
    {
        if (script.Client == typeof(IConsumer<string, string>))
        {
            return scene.Talk.Consumer<string, string>(AddHandlers, Settings);
        }
        var isAdmin = script.Client == typeof(IAdminClient);
        if (Behaviour("dependent") is null)
        {
            return isAdmin
                ? scene.Talk.NewAdmin(Settings)
                : scene.Talk.Producer<string, string>(AddHandlers, Settings);
        }
        var owner = scene.Talk.Producer<string, string>(AddHandlers, Settings);
        var admin = new DependentAdminClientBuilder(owner.Handle);
        var producer = new DependentProducerBuilder<string, string>(owner.Handle);
        return scene.Talk.Own<IClient>(owner is SimulatedClient
            ? isAdmin ? ClientBuilderShims.Build(admin) : ClientBuilderShims.Build(producer)
            : isAdmin ? admin.Build() : producer.Build());
    }

    public byte[] Serialize(string data, SerializationContext context) =>
        Serializers.Utf8.Serialize(Checked(data), context);

    public string Deserialize(ReadOnlySpan<byte> data, bool isNull, SerializationContext context) =>
        Checked(Deserializers.Utf8.Deserialize(data, isNull, context));

    private static string Checked(string value) =>
        value == Scene.Poison ? throw new FormatException() : value;

    private string? Behaviour(string handler) =>
        Array.Find(scene.Talk.IsReleasing ? [] : script.Settings, one =>
            one.StartsWith($"@{handler}="))?.Split('=')[1];

    private void AddHandlers(ProducerBuilder<string, string> builder)
    {
        builder.SetValueSerializer(this).SetErrorHandler((_, error) => scene.Note("error", error));
        if (Behaviour("partitioner") is { } choice)
        {
            builder.SetDefaultPartitioner((_, count, _, _) => choice == "last" ? count - 1 : count);
        }
    }

    private void AddHandlers(ConsumerBuilder<string, string> builder)
    {
        builder.SetValueDeserializer(this)
            .SetOffsetsCommittedHandler((_, offsets) => scene.Note("committed", offsets))
            .SetPartitionsLostHandler((_, positions) => scene.Note("lost", Sorted(positions)))
            .SetPartitionsAssignedHandler((consumer, partitions) =>
            {
                Act("assigned", consumer, partitions);
                var start = Behaviour("assigned") == "rewinds" ? new Offset(1) : Offset.Unset;
                return Sorted(partitions)
                    .Skip(Behaviour("assigned") == "skips" ? 1 : 0)
                    .Select(one => new TopicPartitionOffset(one, start));
            });
        _ = Behaviour("revoked") == "returns"
            ? builder.SetPartitionsRevokedHandler(static (_, positions) => positions)
            : builder.SetPartitionsRevokedHandler(
                (consumer, positions) => Act("revoked", consumer, positions));
    }

    private static IEnumerable<T> Sorted<T>(List<T> all) =>
        all.OrderBy(static one => $"{one}", StringComparer.Ordinal);

    private void Act<T>(string handler, IConsumer<string, string> consumer, List<T> partitions)
    {
        scene.Note(handler, Sorted(partitions), consumer.Assignment);
        Action? act = Behaviour(handler) switch
        {
            "throws" => Broken.Throw,
            "assigns" => () => consumer.Assign(Talk.T0),
            "unassigns" => consumer.Unassign,
            "seeks" => () => consumer.Seek(Talk.At(1)),
            "pauses" => () => consumer.Pause(partitions.Cast<TopicPartition>()),
            "commits" => () => consumer.Commit(),
            _ => null,
        };
        act?.Invoke();
    }
}
