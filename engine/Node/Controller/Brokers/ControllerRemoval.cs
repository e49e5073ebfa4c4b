using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Controller;

/// <summary>Handles UnregisterController (KIP-1312), which does not change the voters.</summary>
internal static class ControllerRemoval
{
    public static UnregisterControllerResponse Respond(
        MetadataDraft draft, UnregisterControllerRequest request, NodeId active)
    {
        var id = request.ControllerId;
        if (id == active.Value)
        {
            return Refusal(ErrorCode.InvalidRequest, $"Controller {id} is active. Stop it first.");
        }
        if (RefusalOfLevel(draft.Image) is { } refusal)
        {
            return refusal;
        }
        if (!draft.Image.HasController(id))
        {
            return Refusal(
                ErrorCode.ControllerIdNotRegistered, $"Controller ID {id} is not currently registered.");
        }
        draft.Add(new UnregisterControllerRecord { ControllerId = id });
        return new() { ErrorMessage = null };
    }

    /// <summary>A broker checks this too, because an older controller cannot read the request.</summary>
    public static UnregisterControllerResponse? RefusalOfLevel(MetadataImage image) =>
        MetadataVersions.Lack(image, MetadataVersions.WithControllerRemoval, "unregistering controllers")
            is { } lack ? Refusal(ErrorCode.UnsupportedVersion, lack) : null;

    private static UnregisterControllerResponse Refusal(ErrorCode error, string message) =>
        new() { ErrorCode = error, ErrorMessage = message };
}
