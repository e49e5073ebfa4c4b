using Testbed.Foundation;
using Testbed.Node.Coordinators;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests.Transactions;

/// <summary>
/// Handles WriteTxnMarkers, versions 1 and 2. Transaction coordinators send it, and so do operators who abort
/// a hanging transaction (KIP-664).
/// </summary>
internal sealed class WriteTxnMarkersHandler(MarkerWriter writer) : AwaitingHandler<WriteTxnMarkersRequest>
{
    protected override async EngineTask<IResponse> Answer(WriteTxnMarkersRequest request, short version)
    {
        var response = new WriteTxnMarkersResponse();
        foreach (var appended in request.Markers.ConvertAll(writer.Write))
        {
            response.Markers.Add(await appended);
        }
        return response;
    }
}
