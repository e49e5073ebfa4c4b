using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>Tests that requests for changes fail in time when two of three controllers are down.</summary>
public sealed class UndecidedTests
{
    private const int BrokerPort = 9092;
    private const int TimeoutMs = 2_000;
    private const long AnswerMaxMs = 10_000;
    private const ErrorCode Expected = ErrorCode.RequestTimedOut;

    private readonly ClusterBench _bench = new(seed: 5, count: 3);

    public UndecidedTests()
    {
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic("t", 1, 1)], 5_000));
        foreach (var node in _bench.Ids.Skip(1))
        {
            _bench.Crash(node, CrashKind.Process);
        }
        _bench.World.RunForMs(10_000);    // a controller that has lost the others notices
    }

    [Fact]
    public void Changes_of_topics_time_out_one_by_one()
    {
        var created = Ask<CreateTopicsResponse>(new CreateTopicsRequest
        {
            Topics = [new CreateTopicsRequestCreatableTopic { Name = "new", NumPartitions = 1 }],
            TimeoutMs = TimeoutMs,
        }, version: 7);
        Assert.Equal(("new", Expected), (created.Topics.Single().Name, created.Topics.Single().ErrorCode));
        Assert.Contains("controller", created.Topics[0].ErrorMessage);

        var deleted = Ask<DeleteTopicsResponse>(
            new DeleteTopicsRequest { TopicNames = ["t"], TimeoutMs = TimeoutMs }, version: 5);
        Assert.Equal(("t", Expected), (deleted.Responses.Single().Name, deleted.Responses[0].ErrorCode));

        var grown = Ask<CreatePartitionsResponse>(new CreatePartitionsRequest
        {
            Topics = [new CreatePartitionsRequestTopic { Name = "t", Count = 2, Assignments = null }],
            TimeoutMs = TimeoutMs,
        }, version: 3);
        Assert.Equal(("t", Expected), (grown.Results.Single().Name, grown.Results[0].ErrorCode));
    }

    [Fact]
    public void Changes_of_settings_and_quotas_time_out_one_by_one()
    {
        const sbyte topic = 2;
        var altered = Ask<IncrementalAlterConfigsResponse>(new IncrementalAlterConfigsRequest
        {
            Resources =
            [
                new IncrementalAlterConfigsRequestAlterConfigsResource
                {
                    ResourceType = topic,
                    ResourceName = "t",
                },
            ],
        }, version: 1);
        var setting = altered.Responses.Single();
        Assert.Equal(("t", Expected), (setting.ResourceName, setting.ErrorCode));

        var replaced = Ask<AlterConfigsResponse>(new AlterConfigsRequest
        {
            Resources = [new AlterConfigsRequestResource { ResourceType = topic, ResourceName = "t" }],
        }, version: 2);
        var old = replaced.Responses.Single();
        Assert.Equal(("t", Expected), (old.ResourceName, old.ErrorCode));

        var user = new AlterClientQuotasRequestEntityData { EntityType = "user", EntityName = "u" };
        var quotas = Ask<AlterClientQuotasResponse>(new AlterClientQuotasRequest
        {
            Entries = [new AlterClientQuotasRequestEntryData { Entity = [user] }],
        }, version: 1);
        var quota = quotas.Entries.Single();
        Assert.Equal(("u", Expected), (quota.Entity[0].EntityName, quota.ErrorCode));
    }

    /// <summary>In the oldest version each partition says so, in the newest the whole.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void Elections_time_out(short version)
    {
        var elected = Ask<ElectLeadersResponse>(new ElectLeadersRequest
        {
            TopicPartitions = [new ElectLeadersRequestTopicPartitions { Topic = "t", Partitions = [0] }],
            TimeoutMs = TimeoutMs,
        }, version);
        Assert.Equal(Expected, elected.ReplicaElectionResults.Single().PartitionResult.Single().ErrorCode);
        Assert.Equal(version == 0 ? ErrorCode.None : Expected, elected.ErrorCode);
    }

    [Fact]
    public void What_is_asked_as_a_whole_times_out_as_a_whole()
    {
        IReadOnlyList<ErrorCode> errors =
        [
            Ask<AlterPartitionReassignmentsResponse>(
                new AlterPartitionReassignmentsRequest { TimeoutMs = TimeoutMs }, 0).ErrorCode,
            Ask<ListPartitionReassignmentsResponse>(
                new ListPartitionReassignmentsRequest { TimeoutMs = TimeoutMs, Topics = null }, 0).ErrorCode,
            Ask<UpdateFeaturesResponse>(new UpdateFeaturesRequest { TimeoutMs = TimeoutMs }, 2).ErrorCode,
            Ask<AddRaftVoterResponse>(new AddRaftVoterRequest { TimeoutMs = TimeoutMs }, 1).ErrorCode,
            Ask<RemoveRaftVoterResponse>(new RemoveRaftVoterRequest(), 0).ErrorCode,
            Ask<UnregisterBrokerResponse>(new UnregisterBrokerRequest(), 0).ErrorCode,
            Ask<DescribeQuorumResponse>(new DescribeQuorumRequest(), 2).ErrorCode,
        ];
        Assert.All(errors, static error => Assert.Equal(Expected, error));
    }

    private TResponse Ask<TResponse>(IRequest request, short version)
        where TResponse : class, IResponse<TResponse>
    {
        var asked = _bench.World.Now;
        var answer = _bench.Ask<TResponse>(_bench.Ids[0], BrokerPort, request, version);
        Assert.InRange(_bench.World.Now.MsSince(asked), 1, AnswerMaxMs);
        return answer!;
    }
}
