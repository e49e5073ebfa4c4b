using System;
using System.Diagnostics;
using System.Linq;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Hazards;

/// <summary>Takes the steps of a run's hazard. Use it on a fiber of the test.</summary>
internal sealed class HazardPlayer(HazardScene scene, HazardFeed feed)
{
    private const long WaitMs = 30_000;
    private const long CheckMs = 250;

    private readonly ServiceSteps _services = new(scene);
    private readonly TopicSteps _topic = new(scene, feed);

    public void Play()
    {
        var skipped = scene.IsControl ? StepRuns.WithHazard : StepRuns.Control;
        var steps = HazardScripts.Of(scene.Kind).Where(step => step.Runs != skipped);
        foreach (var step in steps.TakeWhile(_ => scene.Gap is null))
        {
            if (step.Record is null)
            {
                Tell(step);
                Take(step.Action);
            }
            else if (feed.Make(step.Record) is { } message)
            {
                Tell(step);
                if (step.Action == HazardAction.WriteVariant)
                {
                    feed.WriteNext(message);
                }
                else
                {
                    feed.WriteExtra(message);
                }
            }
        }
    }

    private void Tell(HazardStep step)
    {
        var place = step.NamesPlace ? feed.NextPlace : null;
        if (step.WordsAt(scene.Topic, place ?? "", WaitMs) is { } words)
        {
            scene.Tell(words, place);
        }
    }

    private void Take(HazardAction action)
    {
        Action take = action switch
        {
            // The test's own wait gives a client the time for its discovery.
            HazardAction.Tell or HazardAction.AwaitDiscovery => static () => { },
            HazardAction.WriteEarlier => feed.WriteFirstHalf,
            HazardAction.WriteRest => feed.WriteRest,
            HazardAction.LowerTimestamps => feed.WriteRestBackInTime,
            HazardAction.LeaveGaps => feed.WriteRestInTransactions,
            HazardAction.UseNewPartition => () => feed.FixedPartition = _topic.PartitionCount - 1,
            HazardAction.HoldBackTopic => HoldBackTopic,
            HazardAction.BeginTransaction => feed.BeginTransaction,
            HazardAction.CommitTransaction => () => feed.EndTransaction(commits: true),
            HazardAction.AbortTransaction => () => feed.EndTransaction(commits: false),
            HazardAction.FinishInputs => _services.FinishInputs,
            HazardAction.AwaitReaders => () => _services.WaitUntilDone(),
            HazardAction.Wait => () => scene.Sleep(WaitMs),
            HazardAction.StopServices => _services.Stop,
            HazardAction.StartServices => _services.Start,
            HazardAction.AllowExits => () => scene.AllowExits(WaitMs),
            HazardAction.DeleteTopic => _topic.Delete,
            HazardAction.CreateTopic => _topic.Create,
            HazardAction.AddPartition => _topic.AddPartition,
            HazardAction.ExpireRecords => _topic.ExpireRecords,
            HazardAction.ExpireProducers => () => scene.Sleep(HazardWriter.ProducersExpireMs),
            _ => throw new UnreachableException($"The simulator has no hazard with the step {action}."),
        };
        take();
    }

    /// <summary>The test may wait in RunUntilQuiet before it gives the inputs of the next topic.</summary>
    private void HoldBackTopic()
    {
        scene.Run.Journal.UnstoredCount -= feed.Count;
        while (NextTopic() is null)
        {
            scene.Sleep(CheckMs);
        }
        scene.Run.Journal.UnstoredCount += feed.Count;
        scene.Tell($"the inputs of {scene.Topic} came after those of {NextTopic()}");
        while (!scene.Machine.FeedOf(NextTopic()!).IsCompleted)
        {
            scene.Sleep(CheckMs);
        }
        _services.WaitUntilDone();
    }

    private string? NextTopic() =>
        scene.Machine.InputTopics.SkipWhile(one => one.Name != scene.Topic).ElementAtOrDefault(1)?.Name;
}
