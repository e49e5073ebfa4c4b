using Testbed.Node.Authorization;
using Testbed.Node.Controller;
using Testbed.Wire;

namespace Testbed.Node.Metadata;

/// <summary>One decision of the active controller, which is not committed yet.</summary>
/// <param name="Request">Null for a decision that the controller makes by itself.</param>
/// <param name="Access">The sender and the version of the request.</param>
/// <param name="Response">Null without a request.</param>
/// <param name="Before">The controller's metadata before the decision.</param>
/// <param name="After">Its metadata after the decision.</param>
internal sealed record ControllerStep(
    IRequest? Request, RequestAccess Access, IResponse? Response, MetadataImage Before, MetadataImage After);

/// <summary>
/// A trace that also observes the controller's decisions, as the simulator's does.
/// </summary>
internal interface IDecisionWatcher
{
    void OnDecided(ControllerStep step);
}
