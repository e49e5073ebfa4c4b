using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Quorum;

/// <summary>Converts the Raft core's messages to and from Kafka protocol requests and responses.</summary>
internal static class QuorumWire
{
    public static IRequest Write(QuorumCall call) => call switch
    {
        VoteCall vote => VoteWire.Write(vote),
        BeginQuorumEpochCall begin => BeginQuorumEpochWire.Write(begin),
        EndQuorumEpochCall end => EndQuorumEpochWire.Write(end),
        FetchCall fetch => FetchWire.Write(fetch),
        FetchSnapshotCall fetch => FetchSnapshotWire.Write(fetch),
    };

    /// <summary>Returns null unless this is a Raft request for only the metadata partition.</summary>
    public static QuorumCall? Read(IRequest request) => request switch
    {
        VoteRequest vote => VoteWire.Read(vote),
        BeginQuorumEpochRequest begin => BeginQuorumEpochWire.Read(begin),
        EndQuorumEpochRequest end => EndQuorumEpochWire.Read(end),
        FetchRequest fetch => FetchWire.Read(fetch),
        FetchSnapshotRequest fetch => FetchSnapshotWire.Read(fetch),
        _ => null,
    };

    /// <summary>Builds the protocol response for the given API.</summary>
    public static IResponse Write(ApiKey api, QuorumResponse reply)
    {
        switch (api)
        {
            case ApiKey.Vote:
                return VoteWire.Write(reply);
            case ApiKey.BeginQuorumEpoch:
                return BeginQuorumEpochWire.Write(reply);
            case ApiKey.EndQuorumEpoch:
                return EndQuorumEpochWire.Write(reply);
            case ApiKey.Fetch:
                return FetchWire.Write(reply);
            default:
                Invariant.Assert(api == ApiKey.FetchSnapshot);
                return FetchSnapshotWire.Write(reply);
        }
    }

    /// <summary>Returns null unless this is a valid Raft response for exactly one partition.</summary>
    public static QuorumResponse? Read(IResponse response) => response switch
    {
        VoteResponse vote => VoteWire.Read(vote),
        BeginQuorumEpochResponse begin => BeginQuorumEpochWire.Read(begin),
        EndQuorumEpochResponse end => EndQuorumEpochWire.Read(end),
        FetchResponse fetch => FetchWire.Read(fetch),
        FetchSnapshotResponse fetch => FetchSnapshotWire.Read(fetch),
        _ => null,
    };
}

/// <summary>Selects the errors that Kafka also expects in a response's top-level error code.</summary>
internal static class TopLevelError
{
    public static ErrorCode Of(ErrorCode error) =>
        error is ErrorCode.InconsistentClusterId or ErrorCode.InvalidRequest ? error : ErrorCode.None;
}
