using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Oracles;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>Commits and fetches random offsets of a careless client's group.</summary>
internal sealed class CarelessOffsets(CarelessClient client)
{
    private const int MetadataBytesMax = 4_096;
    private const long RetentionMs = 60_000;

    private Prng Random => client.Random;

    /// <summary>Does what a member may do between two heartbeats. It does not wait for responses.</summary>
    public void Work(CarelessIdentity member, List<TopicPartition> owned, int oldestVersion)
    {
        client.Publish(member with { Owned = owned });
        var sender =
            client.Slips() ? member with { Epoch = member.Epoch + client.OneOf(-2, -1, -1, 1) } : member;
        while (Random.Chance(1, 4))
        {
            var some = owned.FindAll(_ => Random.Chance(2, 3));
            _ = Commit(sender, some.Count > 0 ? some : client.Topics.Partitions(), client.Slips()
                ? 1
                : oldestVersion);
        }
        if (Random.Chance(1, 8))
        {
            _ = Fetch(sender);
        }
    }

    /// <summary>Versions 1 to 4 can make an offset expire within the run.</summary>
    public async EngineTask Commit(
        CarelessIdentity sender, List<TopicPartition> partitions, int oldestVersion)
    {
        var version = (short)Random.Between(oldestVersion, 10);
        var request = new OffsetCommitRequest
        {
            GroupId = client.Plan.Group,
            MemberId = sender.Id,
            GroupInstanceId = version < 7 ? null : sender.Instance,
            GenerationIdOrMemberEpoch = sender.Epoch,
            RetentionTimeMs = client.OneOf(-1, 0, Random.Below(3_000L), 2 * RetentionMs, long.MaxValue),
            Topics = partitions.ConvertAll(one => new OffsetCommitRequestTopic
            {
                Name = one.Topic,
                TopicId = client.Topics.IdOf(one.Topic),
                Partitions =
                [
                    new()
                    {
                        PartitionIndex = one.Partition,
                        CommittedOffset = AnyOffset(),
                        CommittedLeaderEpoch = Random.Below(5) - 1,
                        CommittedMetadata = AnyMetadata(),
                        CommitTimestamp =
                            version == 1 ? client.Context.Shard.WallMs - RetentionMs + 1_000 : -1,
                    },
                ],
            }),
        };
        await client.Groups.Ask<OffsetCommitResponse>(
            request, version, static told => OffsetCommits.GroupError(OffsetCommits.ErrorsOf(told)));
    }

    /// <summary>Returns true if the coordinator has responded.</summary>
    public async EngineTask<bool> Fetch(CarelessIdentity sender)
    {
        var version = client.Version(0, Random.Chance(1, 3) ? 7 : 10);
        var asked = version >= 2 && Random.Chance(1, 2) ? null : client.Topics.Partitions();
        var request = new OffsetFetchRequest { RequireStable = version >= 7 && Random.Chance(2, 3) };
        if (version < 8)
        {
            request.GroupId = client.Plan.Group;
            request.Topics = asked?.ConvertAll(static one =>
                new OffsetFetchRequestTopic { Name = one.Topic, PartitionIndexes = [one.Partition] });
        }
        else
        {
            request.Groups = GroupIds().ConvertAll(id => new OffsetFetchRequestGroup
            {
                GroupId = id,
                MemberId = sender.Id.Length > 0 ? sender.Id : null,
                MemberEpoch = sender.Epoch,
                Topics = asked?.ConvertAll(one => new OffsetFetchRequestTopics
                {
                    Name = one.Topic,
                    TopicId = client.Topics.IdOf(one.Topic),
                    PartitionIndexes = [one.Partition],
                }),
            });
        }
        var errorOf = GroupCall.Of(request, version).Last().ErrorOf;
        return await client.Groups.Ask<OffsetFetchResponse>(request, version, errorOf) is not null;
    }

    /// <summary>Returns the group's id, sometimes after another id.</summary>
    public List<string> GroupIds() => Random.Chance(1, 4)
        ? [client.OneOf("", "no-such-group", client.Plan.Group), client.Plan.Group]
        : [client.Plan.Group];

    /// <summary>Small offsets repeat and go back, as those of idle and rewinding consumers do.</summary>
    public long AnyOffset() => Random.Below(client.OneOf(3, long.MaxValue));

    public string? AnyMetadata() => client.Slips(rarity: 3)
        ? new string('m', MetadataBytesMax + Random.Below(2))
        : client.OneOf(null, "", $"m{Random.Below(100)}");
}
