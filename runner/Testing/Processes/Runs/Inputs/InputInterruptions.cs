using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Setup;
using Testbed.Testing.Processes.Verdicts;

namespace Testbed.Testing.Processes.Runs;

/// <summary>Causes the hazards that happen between two inputs.</summary>
internal sealed class InputInterruptions(
    RunContext context, InputWriter writer, ServiceInstances instances, ConnectionHazards connections)
{
    private const int OpenMs = 1_500;
    private const int OpenMaxMs = 10_000;    // for a service that is never silent
    private const int RestMs = 300;
    private const int DiscoveryMs = 5_000;
    private const int StopTriesMax = 3;

    /// <summary>Whether the service reads without being a member of a group.</summary>
    private bool AssignsPartitions => context.Behavior.ReadingPrograms.Count > 0
        && instances.All.TrueForAll(static process => process.AssignmentCount == 0)
        && context.Behavior.FinishingPrograms is [];

    public static bool Handles(HazardKind kind) =>
        kind is HazardKind.NewPartition or HazardKind.RecreatedTopic or HazardKind.OpenTransaction
            or HazardKind.ExpiredProducer or HazardKind.KafkaOutage or HazardKind.GracefulStop;

    /// <summary>Causes the hazard, and stores the later inputs of its topic.</summary>
    public Task Carry(HazardKind kind, List<FedRecord> later) => kind switch
    {
        HazardKind.NewPartition when AssignsPartitions => AddPartitionBesideService(later),
        HazardKind.NewPartition => ChangeTopic(later, AddPartition),
        HazardKind.RecreatedTopic => ChangeTopic(later, Recreate),
        HazardKind.OpenTransaction => HoldTransaction(later),
        HazardKind.ExpiredProducer => LetProducersExpire(later),
        HazardKind.KafkaOutage => CutOff(later),
        HazardKind.GracefulStop => Deploy(later),
        _ => throw new UnreachableException($"{kind} does not happen between inputs"),
    };

    /// <summary>
    /// The service is down meanwhile, because a running client notices the change only after minutes. It
    /// has committed the earlier inputs, so the change cannot lose or reorder those.
    /// </summary>
    private async Task ChangeTopic(List<FedRecord> later, Func<List<FedRecord>, Task> change)
    {
        if (!await AwaitRest())
        {
            await writer.Write(later);
            return;
        }
        context.HasMetFault = true;
        await instances.StopDuring(() => change(later));
    }

    /// <summary>
    /// A restart would cure a service that takes the partitions which it sees at its start. But the run
    /// cannot tell that one from a service that looks for more every five minutes.
    /// </summary>
    private async Task AddPartitionBesideService(List<FedRecord> later)
    {
        if (!await AwaitRest())
        {
            await writer.Write(later);
            return;
        }
        context.HasMetFault = true;
        await AddPartition(later);
        var waitMs = Math.Max(DiscoveryMs, context.Options.PauseMs);
        if (!await context.Until(() => context.Progress.Unread is [], waitMs))
        {
            context.Doubt = $"{context.Options.Name} assigns its partitions itself, and had not read the "
                + $"new one after {CallWords.Time(waitMs)}, until it was restarted. If it looks for "
                + "partitions at an interval, name that with --pause.";
            await instances.StopDuring(static () => Task.CompletedTask);
            context.Events.OnProgress();
        }
    }

    private async Task AddPartition(List<FedRecord> later)
    {
        var topic = later[0].Record.Topic;
        var index = await context.Cluster.AddPartition(topic);
        context.Events.Add(HazardKind.NewPartition, $"the later inputs went to the new {topic}-{index}");
        await writer.Write(later.Select(fed => fed with { Record = fed.Record with { Partition = index } }));
    }

    private async Task Recreate(List<FedRecord> later)
    {
        var topic = later[0].Record.Topic;
        await context.Cluster.Recreate(topic);
        context.Progress.ForgetTopic(topic);
        writer.ForgetProducers();
        context.Events.Add(HazardKind.RecreatedTopic, $"{topic} was deleted and created again");
        await writer.Write(later);
    }

    private async Task HoldTransaction(List<FedRecord> later)
    {
        var producer = await writer.Begin(later[..1]);
        context.Events.Add(
            HazardKind.OpenTransaction,
            $"an open transaction in {later[0].Record.Topic} let readers wait for {CallWords.Time(OpenMs)}");
        await writer.Write(later[1..]);
        await context.Until(() => context.Events.IdleMs >= OpenMs, OpenMaxMs);
        await writer.End(producer, commits: true);
        context.Events.OnProgress();
    }

    private async Task LetProducersExpire(List<FedRecord> later)
    {
        if (await AwaitRest())
        {
            var expiryMs = HazardSetUp.ProducerExpiryMs(context.Behavior);
            await context.Delay(expiryMs + (3 * HazardSetUp.ExpiryCheckMs));
            context.Events.Add(HazardKind.ExpiredProducer, "the brokers forgot all idle transactional ids");
            instances.ExpectErrors();
        }
        await writer.Write(later);
    }

    private async Task CutOff(List<FedRecord> later)
    {
        await context.Until(() => context.Progress.IsDelivered, context.Options.TimeoutMs);
        await Task.WhenAll(connections.CutOff(), writer.Write(later));
    }

    /// <summary>
    /// A timer may just have committed all work, which would hide that the service does not commit at its
    /// stop. The service gets a further input then.
    /// </summary>
    private async Task Deploy(List<FedRecord> later)
    {
        var fedCount = 0;
        await AwaitWork();
        while (context.Progress.IsCommitted && fedCount < Math.Min(StopTriesMax, later.Count) - 1)
        {
            await writer.Write([later[fedCount++]]);
            await AwaitWork();
        }
        context.HasMetFault = true;
        context.Events.Add(HazardKind.GracefulStop, $"{context.Options.Name} got SIGTERM");
        await instances.Redeploy(context.Behavior.ReadingPrograms);
        await writer.Write(later[fedCount..]);
    }

    /// <summary>Waits until the service has done its work so far, but not for its commit.</summary>
    private Task<bool> AwaitWork() => context.Until(
        () => context.Progress.Unread is []
            && context.Events.IdleMs >= RestMs
            && (context.Progress.IsCommitted || context.Events.Work.Any(static step => step.IsWrite)),
        (3 * RestMs) + (3 * context.Behavior.PauseMs));

    /// <summary>Returns false if the service has not committed its inputs after its usual time.</summary>
    private Task<bool> AwaitRest()
    {
        var behavior = context.Behavior;
        var restMs = Math.Max(RestMs, 2 * behavior.PauseMs);
        return context.Until(
            () => context.Progress.Unread is []
                && context.Progress.OwnWork is []
                && context.Events.IdleMs >= restMs
                && (context.Progress.IsCommitted || behavior.CommittingGroups is []),
            (context.Options.InputCount * behavior.PauseMs) + restMs + behavior.CommitDelayMs
                + RunEnding.AutoCommitMs);
    }
}
