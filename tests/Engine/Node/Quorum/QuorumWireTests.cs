using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Quorum;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node.Quorum;

/// <summary>
/// Tests that the Raft core's messages survive a round trip through the newest versions of Kafka's messages.
/// </summary>
public sealed class QuorumWireTests
{
    private static readonly ReplicaKey One = new(new NodeId(1), new Uuid(1, 1));
    private static readonly ReplicaKey Two = new(new NodeId(2), new Uuid(1, 2));
    private static readonly LeaderEpoch Epoch = new(7);
    private static readonly EpochStart End = new(new LeaderEpoch(6), new Offset(90));
    private static readonly SnapshotId Snapshot = new(new Offset(80), new LeaderEpoch(5));

    /// <summary>Without what the protocol does not tell: see <see cref="QuorumCall"/>.</summary>
    private static readonly QuorumCall[] Calls =
    [
        new VoteCall("cluster", One, Two, Epoch, End, IsPreVote: true),
        new BeginQuorumEpochCall("cluster", One with { Directory = Uuid.Zero }, Two, Epoch),
        new EndQuorumEpochCall("cluster", One with { Directory = Uuid.Zero }, ReplicaKey.None, Epoch, [Two]),
        new FetchCall("cluster", One, ReplicaKey.None, Epoch, End, new Offset(70), MaxWaitMs: 500),
        new FetchSnapshotCall("cluster", One, ReplicaKey.None, Epoch, Snapshot, Position: 4096),
    ];

    private static readonly (ApiKey Api, QuorumResponse Answer)[] Answers =
    [
        (ApiKey.Vote, new QuorumVoteResponse(Epoch, One.Node, IsGranted: true)),
        (ApiKey.Vote, new QuorumResponse(ErrorCode.FencedLeaderEpoch, Epoch, NodeId.None)),
        (ApiKey.Vote, new QuorumVoteResponse(Epoch, One.Node, IsGranted: false)
        {
            LeaderAddress = new NetworkAddress("host", 9093),
        }),
        (ApiKey.BeginQuorumEpoch, new QuorumResponse(ErrorCode.None, Epoch, One.Node)),
        (ApiKey.EndQuorumEpoch, new QuorumResponse(ErrorCode.InconsistentClusterId, Epoch, One.Node)),
        (ApiKey.Fetch, new QuorumResponse(ErrorCode.NotLeaderOrFollower, Epoch, One.Node)
        {
            LeaderAddress = new NetworkAddress("host", 9093),
        }),
        (ApiKey.Fetch, new QuorumFetchResponse(Epoch, One.Node, new Offset(70)) { Diverging = End }),
        (ApiKey.Fetch, new QuorumFetchResponse(Epoch, One.Node, new Offset(70)) { Snapshot = Snapshot }),
        (ApiKey.FetchSnapshot,
            new QuorumSnapshotResponse(
                Epoch, One.Node, Snapshot, SizeBytes: 9000, Position: 4096, new byte[] { 1, 2 })),
    ];

    public static TheoryData<int> CallIndexes => [.. Enumerable.Range(0, Calls.Length)];

    public static TheoryData<int> AnswerIndexes => [.. Enumerable.Range(0, Answers.Length)];

    [Fact]
    public void A_fetch_before_version_15_names_its_sender_in_the_top_level_field()
    {
        var request = new FetchRequest
        {
            ReplicaId = 3,
            Topics = [new() { TopicId = new Uuid(0, 1), Partitions = [new()] }],
        };

        Assert.Equal(new NodeId(3), QuorumWire.Read(request)!.From.Node);
    }

    [Theory]
    [MemberData(nameof(CallIndexes))]
    public void A_question_arrives_as_it_was_asked(int index)
    {
        var request = QuorumWire.Write(Calls[index]);
        var reader = new WireReader(Bytes(request, request.ApiKey));
        var read = ApiCatalogue.ReadRequest(request.ApiKey, ref reader, Newest(request.ApiKey));
        Assert.Equivalent(Calls[index], QuorumWire.Read(read), strict: true);
    }

    [Theory]
    [MemberData(nameof(AnswerIndexes))]
    public void An_answer_arrives_as_it_was_given(int index)
    {
        var (api, answer) = Answers[index];
        var reader = new WireReader(Bytes(QuorumWire.Write(api, answer), api));
        var read = QuorumWire.Read(ApiCatalogue.ReadResponse(api, ref reader, Newest(api)));
        if (answer is QuorumSnapshotResponse part)
        {
            var readPart = Assert.IsType<QuorumSnapshotResponse>(read);
            Assert.Equal(part.Bytes.ToArray(), readPart.Bytes.ToArray());
            Assert.Equal(part, readPart with { Bytes = part.Bytes });
            return;
        }
        Assert.Equivalent(answer, read, strict: true);
    }

    private static short Newest(ApiKey api) => ApiCatalogue.Of(api).HighestStableVersion;

    private static byte[] Bytes(IMessage message, ApiKey api)
    {
        var writer = new WireWriter(new BufferPool(0, poison: true));
        message.Write(writer, Newest(api));
        return writer.Written.ToArray();
    }
}
