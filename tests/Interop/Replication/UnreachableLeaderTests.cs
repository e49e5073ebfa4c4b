using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Interop;

/// <summary>Leaders lose their network, in one direction or in both.</summary>
public sealed class UnreachableLeaderTests(ITestOutputHelper output)
{
    [TheoryWith(Need.SeparateNetworks | Need.Kcat)]
    [InlineData(LeaderFault.Muted)]
    [LongData(LeaderFault.CutOff)]
    public async Task Every_record_is_on_all_replicas_once_though_leaders_are_out_of_reach(LeaderFault fault)
    {
        await using var networks = await SeparateNetworks.Create();
        await using var cluster = await ClusterProcesses.Start(networks, FaultRun.Settings);
        await new FaultRun(cluster, new FaultyNodes(cluster, networks), output).Endure(fault);
    }
}
