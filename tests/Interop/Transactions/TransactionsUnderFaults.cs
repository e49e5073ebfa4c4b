using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>
/// Runs all transactional programs on one cluster, while a broker is killed and restarted every ten seconds.
/// Each broker is killed once, or four times with TESTBED_LONG_TESTS=1.
/// </summary>
public sealed class TransactionsUnderFaults : IAsyncLifetime
{
    private static readonly int KillCount =
        ClusterProcesses.NodeCount * (LongTheoryAttribute.IsWanted ? 4 : 1);
    private static readonly TimeSpan KillInterval = TimeSpan.FromSeconds(10);

    internal Dictionary<ProcessorKind, ProcessorResult> Results { get; private set; } = [];

    internal string Timeline { get; private set; } = "";

    internal string BrokerLog { get; private set; } = "";

    public async Task InitializeAsync()
    {
        var kinds = Enum.GetValues<ProcessorKind>()
            .Where(static kind => Clients.SkipReason(Processor.Needs(kind)) is null).ToList();
        if (kinds.Count == 0)
        {
            return;
        }
        var since = Stopwatch.StartNew();
        await using var run = await ExactlyOnceRun.Start();
        await run.Begin(kinds);
        using var pace = new PeriodicTimer(KillInterval);
        for (var kill = 0; kill < KillCount; kill++)
        {
            if (kill > 0)
            {
                await pace.WaitForNextTickAsync();
            }
            var id = (kill % ClusterProcesses.NodeCount) + 1;
            Timeline += $"{since.Elapsed.TotalSeconds:F0} s: kill node {id}; ";
            await run.Cluster.Node(id).Kill();
            await run.Cluster.Node(id).Restart();
            await run.IsInSync();
        }
        Results = await run.Finish();
        Timeline += $"{since.Elapsed.TotalSeconds:F0} s: end";
        BrokerLog = run.Cluster.Log;
    }

    public Task DisposeAsync() => Task.CompletedTask;
}
