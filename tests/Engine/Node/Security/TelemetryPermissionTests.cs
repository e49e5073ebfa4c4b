using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node.Security;

/// <summary>Covers the two APIs that permissions.txt lacks, because nodes hide them by default.</summary>
public sealed class TelemetryPermissionTests
{
    [Fact]
    public void A_user_without_permissions_may_push_metrics_and_sees_only_its_own_subscription()
    {
        var node = new SecuredNode();
        const string Subscribe = """
            > IncrementalAlterConfigs 1 {"resources":[
            {"resourceType":16,"resourceName":"a","configs":[{"name":"metrics","value":"all."}]},
            {"resourceType":16,"resourceName":"b","configs":[{"name":"metrics","value":"other."},
            {"name":"match","value":"client_id=other"}]}]}
            """;
        node.Ask<IResponse>(Subscribe, ProbeDoor.Admin);

        var own = node.Ask<GetTelemetrySubscriptionsResponse>("> GetTelemetrySubscriptions 0 {}");
        var push = new PushTelemetryRequest
        {
            ClientInstanceId = own.ClientInstanceId,
            SubscriptionId = own.SubscriptionId,
        };

        Assert.Equal(["all."], own.RequestedMetrics);
        Assert.Equal(ErrorCode.None, node.Bench.Ask<PushTelemetryResponse>(node.LogIn(), push, 0).ErrorCode);
    }
}
