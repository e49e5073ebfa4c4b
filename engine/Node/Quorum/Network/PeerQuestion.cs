using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Quorum;

/// <summary>A request to another replica that has no response yet.</summary>
internal sealed class PeerQuestion(QuorumCall call, IRequest request)
{
    public QuorumCall Call => call;

    public IRequest Request => request;

    /// <summary>
    /// The highest stable API version. It is not negotiated, because all replicas of a quorum run the same
    /// implementation.
    /// </summary>
    public short Version { get; } = ApiCatalogue.Of(request.ApiKey).HighestStableVersion;

    public int CorrelationId { get; set; }

    public HeapHandle Deadline { get; set; }
}
