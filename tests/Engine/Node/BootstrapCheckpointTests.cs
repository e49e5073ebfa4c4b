using Testbed.Foundation;
using Xunit;

namespace Testbed.Tests.Engine.Node;

public sealed class BootstrapCheckpointTests
{
    [Fact]
    public void An_unreadable_file_does_not_count_as_missing()
    {
        var faults = new RefusedRequests(IoStatus.Failed, static one => one.Path == "bootstrap.checkpoint");
        Assert.Contains("bootstrap.checkpoint", new NodeBench(1, faults).Outcome!.Value.Problem);
    }
}
