using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Controller;

/// <summary>
/// Handles AllocateProducerIds (KIP-730). Brokers get ids in blocks, and no id is allocated twice. The rest
/// of a block stays unused when its broker stops.
/// </summary>
public static class ProducerIdBlocks
{
    private const int Size = 1000;

    public static AllocateProducerIdsResponse Respond(MetadataDraft draft, AllocateProducerIdsRequest request)
    {
        if (!BrokerEpochs.IsCurrent(draft.Image, request.BrokerId, request.BrokerEpoch))
        {
            return new AllocateProducerIdsResponse { ErrorCode = ErrorCode.StaleBrokerEpoch };
        }
        var start = draft.Image.NextProducerId;
        if (start > long.MaxValue - Size)
        {
            return new AllocateProducerIdsResponse { ErrorCode = ErrorCode.UnknownServerError };
        }
        draft.Add(new ProducerIdsRecord
        {
            BrokerId = request.BrokerId,
            BrokerEpoch = request.BrokerEpoch,
            NextProducerId = start + Size,
        });
        return new AllocateProducerIdsResponse { ProducerIdStart = start, ProducerIdLen = Size };
    }
}
