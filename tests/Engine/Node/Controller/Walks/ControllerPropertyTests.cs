using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Tests.Shared;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>
/// The promises of a controller, on random walks; and that they would be seen to break.
/// </summary>
public sealed class ControllerPropertyTests
{
    private const int Steps = 120;

    private static int Walks => LongTheoryAttribute.IsWanted ? 2000 : 600;

    [Fact]
    [Trait("Set", "Slow")]
    public void Every_image_of_every_walk_keeps_the_promises()
    {
        var seen = new SortedSet<string>(StringComparer.Ordinal);
        var broken = FirstBroken(new ControllerRules(), seen);
        Assert.True(broken is null, broken);
        Assert.Equal(
            [
                "a last leader that may lack records",
                "a leader from the ELR",
                "a message of an earlier incarnation",
                "a report refused with FencedLeaderEpoch",
                "a report refused with IneligibleReplica",
                "a report refused with InvalidUpdateVersion",
                "an unclean election",
                "the end of a reassignment",
            ],
            seen);
    }

    [Fact]
    public void A_leader_that_is_granted_what_it_asked_of_an_earlier_state_is_noticed() =>
        AssertNoticed("I7", new ControllerRules { Alter = GrantWhateverTheState });

    [Fact]
    public void A_fenced_broker_that_keeps_its_partitions_is_noticed() =>
        AssertNoticed("C5", new ControllerRules { Fence = FenceAndNothingElse });

    [Fact]
    public void An_unclean_stop_that_is_taken_for_a_clean_one_is_noticed() =>
        AssertNoticed("I2", new ControllerRules { IsBlindToUncleanStops = true });

    private static void AssertNoticed(string promise, ControllerRules rules)
    {
        var broken = FirstBroken(rules, []);
        Assert.True(broken?.Contains(promise), broken ?? $"{promise} was kept");
    }

    /// <summary>The promise, and the seed of the walk that broke it; null when none did.</summary>
    private static string? FirstBroken(ControllerRules rules, SortedSet<string> seen)
    {
        for (var seed = 1; seed <= Walks; seed++)
        {
            var walk = new ControllerWalk((ulong)seed, rules);
            try
            {
                walk.Run(Steps);
                seen.UnionWith(walk.Seen);
            }
            catch (PromiseBrokenException broken)
            {
                return $"seed {seed}: {broken.Message}\n{walk.History}";
            }
        }
        return null;
    }

    /// <summary>The set without the compare.</summary>
    private static AlterPartitionResponse GrantWhateverTheState(
        MetadataDraft draft, AlterPartitionRequest request)
    {
        var topic = draft.Image.Topic(request.Topics[0].TopicId);
        var wish = request.Topics[0].Partitions[0];
        return topic is null || topic.Partitions[wish.PartitionIndex].Leader.Value != request.BrokerId
            ? PartitionAlteration.Respond(draft, request)
            : PartitionAlteration.Respond(draft, LeaderReports.Of(
                draft.Image,
                topic,
                topic.Partitions[wish.PartitionIndex],
                wish.NewIsrWithEpochs.Select(static member => member.BrokerId)));
    }

    private static void FenceAndNothingElse(MetadataDraft draft, IReadOnlyList<NodeId> brokers) =>
        draft.Add(brokers.Select(broker => new BrokerRegistrationChangeRecord
        {
            BrokerId = broker.Value,
            BrokerEpoch = draft.Image.Broker(broker)!.Epoch,
            Fenced = 1,
        }).ToList());
}
