using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Interop;

/// <summary>Processes of leaders end, or stand still until others lead.</summary>
public sealed class StoppedLeaderTests(ITestOutputHelper output)
{
    [TheoryWith(Need.Kcat)]
    [InlineData(LeaderFault.Killed)]
    [LongData(LeaderFault.Held)]
    public async Task Every_record_is_on_all_replicas_once_though_leaders_stop(LeaderFault fault)
    {
        await using var cluster = await ClusterProcesses.Start(new LoopbackNetwork(), FaultRun.Settings);
        await new FaultRun(cluster, new FaultyNodes(cluster, networks: null), output).Endure(fault);
    }
}
