using System;
using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka.Admin;
using static Testbed.Tests.Testing.Dialogues.Talk;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>Dialogues about the admin client.</summary>
internal static class AdminDialogues
{
    public static Dictionary<string, Action<Talk>> All { get; } = new()
    {
        ["create a topic"] = t =>
        {
            t.Try(() => t.Admin.CreateTopicsAsync([new() { Name = "n", NumPartitions = 2 }]));
            t.SayTopic("n");
        },
        ["create an existing topic"] = t =>
            t.Try(() => t.Admin.CreateTopicsAsync([new() { Name = "t" }, new() { Name = "n" }])),
        ["create with too many replicas"] = t =>
            t.Try(() => t.Admin.CreateTopicsAsync([new() { Name = "n", ReplicationFactor = 3 }])),
        ["create with an unknown config"] = t =>
            t.Try(() => t.Admin.CreateTopicsAsync([new() { Name = "n", Configs = new() { ["no"] = "1" } }])),
        ["only validate a topic"] = t =>
        {
            t.Try(() => t.Admin.CreateTopicsAsync([new() { Name = "n" }], new() { ValidateOnly = true }));
            t.Say(t.Admin.GetMetadata(Long).Topics.Count);
        },
        ["delete a topic"] = t =>
        {
            t.Try(() => t.Admin.DeleteTopicsAsync(["t"]));
            t.Say(t.Admin.GetMetadata(Long).Topics.Select(static one => one.Topic));
        },
        ["delete a missing topic"] = t => t.Try(() => t.Admin.DeleteTopicsAsync(["none"])),
        ["add partitions"] = t =>
        {
            t.Try(() => t.Admin.CreatePartitionsAsync([new() { Topic = "t", IncreaseTo = 2 }]));
            t.SayTopic("t");
        },
        ["remove partitions"] = t =>
            t.Try(() => t.Admin.CreatePartitionsAsync([new() { Topic = "m", IncreaseTo = 2 }])),
        ["list brokers"] = t => t.Say(t.Admin.GetMetadata(Long).Brokers.Select(static one => one.BrokerId)),
        ["delete records"] = t =>
        {
            t.Fill(3);
            t.Say(t.Admin.DeleteRecordsAsync([At(2)]).Result[0].Offset);
            t.ReadAll();
        },
        ["describe a topic's config"] = t => t.SayConfig("cleanup.policy"),
        ["change a topic's config"] = t =>
        {
            List<ConfigEntry> set = [new() { Name = "segment.ms", Value = "5000" }];
            t.Try(() => t.Admin.IncrementalAlterConfigsAsync(new() { [TalkSteps.Topic] = set }));
            t.SayConfig("segment.ms");
        },
        ["list groups"] = t =>
        {
            t.Consumer().Commit([At(1)]);
            t.Say(
                t.Admin.ListConsumerGroupsAsync().Result.Valid.Select(
                    static one => $"{one.GroupId} {one.State}"));
        },
        ["describe a group"] = t =>
        {
            t.Fill(1);
            t.Read(t.Member("a", "t", "client.id=me"));
            var g = t.Admin.DescribeConsumerGroupsAsync(["g"]).Result.ConsumerGroupDescriptions[0];
            t.Say(
                g.State, g.PartitionAssignor, g.Members[0].ClientId, g.Members[0].Assignment.TopicPartitions);
        },
        ["delete a group"] = t =>
        {
            t.Consumer().Commit([At(1)]);
            t.Try(() => t.Admin.DeleteGroupsAsync(["g"]));
            t.SayCommitted();
        },
        ["delete an active group"] = t =>
        {
            t.Fill(1);
            t.Read(t.Member("a", "t"));
            t.Try(() => t.Admin.DeleteGroupsAsync(["g"]));
        },
        ["list a group's offsets"] = t =>
        {
            t.Consumer().Commit([At(4)]);
            t.Say(t.Admin.ListConsumerGroupOffsetsAsync([new("g", [M[0], T0])]).Result[0].Partitions);
        },
        ["set a group's offsets"] = t =>
        {
            t.Try(() => t.Admin.AlterConsumerGroupOffsetsAsync([new("g", [At(6)])]));
            t.SayCommitted();
        },
        ["delete a group's offsets"] = t =>
        {
            t.Consumer().Commit([At(4)]);
            t.Try(() => t.Admin.DeleteConsumerGroupOffsetsAsync("g", [T0]));
            t.SayCommitted();
        },
    };
}
