using System;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>Longer steps that several dialogues share.</summary>
internal static class TalkSteps
{
    public static ConfigResource Topic { get; } = new() { Type = ResourceType.Topic, Name = "t" };

    /// <summary>A second member joins. The members' ids decide which of them gets two partitions.</summary>
    public static void Split(this Talk t, params string[] settings)
    {
        var first = t.Member("a", "m", settings);
        t.PollUntil(() => first.Assignment.Count == 3, first);
        var second = t.Member("b", "m", settings);
        t.PollUntil(() => first.Assignment.Count * second.Assignment.Count == 2, first, second);
        var revoked = t.Lines.FindAll(static line => line.Contains("revoked") || line.Contains("lost"));
        t.Lines.RemoveRange(1, t.Lines.Count - 1);
        t.Say(
            revoked,
            first.Assignment.Concat(second.Assignment).Select(static one => one.Partition.Value).Order());
    }

    public static void SayTopic(this Talk t, string name)
    {
        var topic = t.Admin.GetMetadata(name, Talk.Long).Topics[0];
        t.Say(
            topic.Error, topic.Partitions.Select(
                static one => Shown.Of(new object[] { one.PartitionId, one.Leader, one.Replicas })));
    }

    public static void SayConfig(this Talk t, string name)
    {
        var entry = t.Admin.DescribeConfigsAsync([Topic]).Result[0].Entries[name];
        t.Say(entry.Value, entry.Source, entry.IsDefault);
    }
}

/// <summary>A serializer that always fails.</summary>
internal sealed class Broken : ISerializer<string>
{
    public static void Throw() => throw new FormatException();

    public byte[] Serialize(string data, SerializationContext context) => throw new FormatException();
}

/// <summary>An asynchronous serializer that writes capital letters.</summary>
internal sealed class Shouting : IAsyncSerializer<string>
{
    public async Task<byte[]> SerializeAsync(string data, SerializationContext context)
    {
        await Task.Yield();
        return Encoding.UTF8.GetBytes(data.ToUpperInvariant());
    }
}
