using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Models.Replication;
using Testbed.Node.Controller;
using Testbed.Node.Serving;
using Testbed.Sim.Formats;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Judges each election of a replica that was not eligible, by the records that leaders have committed and
/// that the replicas have kept. Only a true loss that no node could prevent ends the other checks of a
/// partition. Without one, the clients' histories must be complete even after a power cut of all nodes.
/// </summary>
/// <remarks>
/// Only if committed records are gone from all replicas of a topic that does not sync, that partition counts
/// as damaged from then on. In every other run, the clients' histories must be complete.
/// </remarks>
internal sealed class LossesAreReported(World world, ILossScene scene)
{
    /// <summary>No committed record that a replica has kept is discarded.</summary>
    public const string Longest = "I18";

    /// <summary>Each loss is reported, and a power cut of topics that sync is not.</summary>
    public const string Reported = "I19";

    /// <summary>Call before the trace has seen the election.</summary>
    public void OnElected(
        TopicPartition name, PartitionImage before, PartitionImage after, ReplicationTrace trace)
    {
        var excuse = world.Damage.ExcuseFor(name);
        world.Promises.Count([Longest, Reported], excuse);
        if (excuse != Excuse.None)
        {
            return;
        }
        var kept = trace.AgreedEnd(after.Leader);
        if (after.Replicas.Any(id => trace.AgreedEnd(new NodeId(id)) < Offset.Min(kept, trace.Committed)))
        {
            world.Trace.Mark(after.Leader, "other-log-would-have-lost");
        }
        var isForced = after.Loss is { Cause: not LossCause.Restart };
        if (kept >= trace.Committed)
        {
            world.Trace.Mark(after.Leader, after.Loss is null ? "intact-log-elected" : "whole-log-elected");
            if (after.Loss != before.Loss && !isForced && scene.IsSynced(name.Topic)
                && scene.HasOnlyLostCaches(name, after.Replicas))
            {
                Fail(Reported, "a loss is reported, although the topic syncs and no disk has failed");
            }
            return;
        }
        var lost = $"node {after.Leader} is elected without the committed offsets {kept} to "
            + $"{trace.Committed - 1}";
        if (after.Loss is not { } loss || loss.Start > kept)
        {
            Fail(Reported, $"{lost}, and the report covers {after.Loss?.Start.ToString() ?? "nothing"}");
        }
        else if (!isForced && after.Replicas.Select(static id => new NodeId(id)).Where(HasMore).ToList()
            is [var longer, ..])
        {
            Fail(Longest, $"{lost}, but the disk of node {longer} has offset {kept}");
        }
        else if (scene.IsExposed(name))
        {
            world.Trace.Mark(after.Leader, "committed-records-lost");
            scene.Excuse(name, after.Leader);
        }
        else if (!isForced && scene.IsSynced(name.Topic))
        {
            Fail(Longest, $"{lost}, although the topic syncs");
        }

        bool HasMore(NodeId other) => trace.AgreedEnd(other) > kept
            && StoredLogLocation.Find(world.Node(other), name) is not null
            && new LogWalk(world.Node(other), name.ToString(), isDurable: false).Reaches(kept);

        void Fail(string promise, string words) =>
            world.Fail(new BrokenPromise(promise, $"{name}: {words}"), after.Leader);
    }

    /// <summary>Checks that each broker names the partitions whose losses nobody has accepted.</summary>
    public void OnRest()
    {
        foreach (var (node, image, troubles) in scene.Reports())
        {
            var named = troubles.Where(static it => it.Kind == NodeTrouble.PossibleLoss)
                .Select(static it => it.Subject);
            var recorded =
                from topic in image.Topics
                from partition in topic.Partitions
                where partition.Loss is not null
                select $"{topic.Name}-{partition.Index}";
            if (Lines.Difference(recorded, named) is { } difference)
            {
                world.Fail(new BrokenPromise(Reported, $"the list of losses {difference}"), node);
            }
        }
    }
}
