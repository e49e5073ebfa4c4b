using System;
using System.IO;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Interop;

/// <summary>Kafka, Testbed and Kafka again serve a share group and a streams group from one disk.</summary>
public sealed class GroupHandoverTests(ITestOutputHelper output)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(180);

    private static readonly string[] Settings =
    [
        "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1",
        "share.coordinator.state.topic.num.partitions=7",
        "group.share.session.timeout.ms=600000", "group.share.max.session.timeout.ms=600000",
        "group.streams.session.timeout.ms=6000", "group.streams.min.session.timeout.ms=6000",
        "group.streams.heartbeat.interval.ms=500", "group.streams.min.heartbeat.interval.ms=500",
    ];

    [FactWith(Need.Long | Need.Kcat | Need.JavaTools)]
    public async Task Both_kinds_of_group_continue_at_the_right_records()
    {
        await using var kafka = await KafkaNode.Start(Settings);
        await Tell(kafka.Address, """
            {"topic":"words"}
            {"topic":"counts"}
            {"topic":"jobs","save":"t"}
            {"api":"FindCoordinator","v":6,"ask":{"keyType":2,"coordinatorKeys":["queue:${t}:0"]},
             "until":{"coordinators[0].errorCode":0}}
            {"ready":"group queue"}
            {"api":"Produce","v":9,"ask":{"acks":-1,"timeoutMs":9000,"topicData":[{"name":"jobs",
             "partitionData":[{"records":{"batch":{"fill":[10,1]}}}]}]}}
            {"api":"AlterShareGroupOffsets","v":0,"until":{"responses[0].partitions[0].errorCode":0},
             "ask":{"groupId":"queue","topics":[{"topicName":"jobs","partitions":[{"startOffset":1}]}]}}
            {"api":"ShareGroupHeartbeat","v":1,"until":{"assignment.topicPartitions":"<nonempty>"},
             "ask":{"groupId":"queue","memberId":"m","subscribedTopicNames":["jobs"]}}
            """);
        await Work(kafka.Address, [new(1, 6, 1, "1,2,2,3,1,2")]);
        await CountWords(kafka.Address, round: 1);
        await kafka.Stop();

        await using (var ours = await BrokerProcess.Start([$"log.dirs={kafka.Data}", .. Settings]))
        {
            await Work(ours.Bootstrap, [new(2, 3, 2, "1,2"), new(6, 6, 2, "3"), new(7, 8, 1, "2,1")]);
            await CountWords(ours.Bootstrap, round: 2);
            Assert.Equal(0, (await ours.Stop()).ExitCode);
        }

        await kafka.Restart();
        await Work(kafka.Address, [new(3, 3, 3, "1"), new(7, 7, 2, "1"), new(9, 9, 1, "1")]);
        await CountWords(kafka.Address, round: 3);
    }

    /// <summary>Requires that the member is still known, and that it gets exactly these records.</summary>
    private async Task Work(string address, Portion[] portions)
    {
        var acquired = string.Join(',', portions.Select(static it =>
            $$"""{"firstOffset":{{it.First}},"lastOffset":{{it.Last}},"deliveryCount":{{it.Delivery}}}"""));
        var acknowledged = string.Join(',', portions.Select(static it =>
            $$"""{"firstOffset":{{it.First}},"lastOffset":{{it.Last}},"acknowledgeTypes":[{{it.Types}}]}"""));
        await Tell(address, $$$"""
            {"ready":"group queue"}
            {"api":"Metadata","v":12,"ask":{"topics":[{"name":"jobs"}]},"save":{"t":"topics[0].topicId"}}
            {"api":"ShareGroupDescribe","v":1,"ask":{"groupIds":["queue"]},
             "save":{"e":"groups[0].members[0].memberEpoch"}}
            {"api":"ShareGroupHeartbeat","v":1,
             "ask":{"groupId":"queue","memberId":"m","memberEpoch":"${e}","subscribedTopicNames":["jobs"]},
             "expect":{"assignment":{"topicPartitions":[{"partitions":[0]}]},"errorCode":0}}
            {"api":"ShareFetch","v":2,"ask":{"groupId":"queue","memberId":"m","maxWaitMs":500,"batchSize":99,
             "shareAcquireMode":1,"maxRecords":{{{portions.Sum(static it => it.Last - it.First + 1)}}},
             "topics":[{"topicId":"${t}","partitions":[{}]}]},
             "until":{"responses[0].partitions[0].acquiredRecords":"<nonempty>"},
             "expect":{"responses":[{"partitions":[{"acquiredRecords":[{{{acquired}}}]}]}]}}
            {"api":"ShareAcknowledge","v":2,"ask":{"groupId":"queue","memberId":"m","shareSessionEpoch":1,
             "topics":[{"topicId":"${t}","partitions":[{"acknowledgementBatches":[{{{acknowledged}}}]}]}]},
             "expect":{"responses":[{"partitions":[{"errorCode":0}]}]}}
            """);
        output.WriteLine($"{address} has delivered {acquired}");
    }

    /// <summary>Adds a word that all rounds have, and a word of this round that ends its output.</summary>
    private async Task CountWords(string address, int round)
    {
        var write = Clients.KcatCommand(address, "-P", "-t", "words", "-K:");
        (await ClientProgram.Run(write, Encoding.UTF8.GetBytes($"all:only{round}\n"))).Succeeded();
        using var state = new TemporaryFolder();
        await using var streams = ChildProcess.Start(JavaTool.Command(
            "class", Path.Combine(Clients.TestFolder, "java", "WordCount.java"),
            address, "words", "counts", state.Path, "streams", "1"));
        await using var reader = ChildProcess.Start(
            Clients.KcatCommand(address, "-C", "-t", "counts", "-u", "-q", "-f", "%k %s\\n"));

        Assert.True(await reader.Prints(2 * round, Limit), streams.ErrorText);
        Assert.Equal(
            string.Concat(Enumerable.Range(1, round).Select(static it => $"all {it}\nonly{it} 1\n")),
            reader.OutputText);
        await Tell(address, """
            {"api":"StreamsGroupDescribe","v":0,"ask":{"groupIds":["counts"]},
             "expect":{"groups":[{"members":"<nonempty>"}]}}
            """);
        output.WriteLine($"{address} has counted {reader.OutputText.ReplaceLineEndings("; ")}");
    }

    /// <summary>An indented line continues the step above it.</summary>
    private static Task Tell(string address, string steps) =>
        ScenarioPlayer.PlayLines(address, steps.ReplaceLineEndings("\n").Replace("\n ", ""));

    /// <summary>Delivered offsets with their acknowledge types: 1 accepts, 2 releases, 3 rejects.</summary>
    private sealed record Portion(int First, int Last, int Delivery, string Types);
}
