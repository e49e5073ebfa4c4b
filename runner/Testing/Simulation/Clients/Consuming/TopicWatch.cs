using System;
using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Testbed.Foundation;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>
/// Finds the topics of a subscription, follows their changes, and reports each missing one once.
/// </summary>
internal sealed class TopicWatch(ConsumerSession session)
{
    private const int CheckMs = 1_000;

    private List<string> _missing = [];

    private ClientLink Link => session.Link;

    /// <summary>
    /// Passes on the topics to join with, again and again until the subscription is replaced.
    /// </summary>
    public async EngineTask Follow(TopicSubscription wanted, Action<List<string>> onTopics)
    {
        await Link.Cluster.FindBrokers(Instant.Never);
        await Link.Pause(1);    // the revocation of the former topics comes first
        var (matching, listsAt) = (new List<string>(), Link.Shard.Now);
        var isClassic = session.Settings.IsClassic;
        while (session.Group.Subscription == wanted && !Link.IsClosed)
        {
            // A classic member sees a new topic for a pattern only when it refreshes all metadata.
            if (wanted.HasPatterns && (Link.Shard.Now >= listsAt || !isClassic))
            {
                var existing = Link.Host.Cluster.Partitions.Select(static one => one.Topic).Distinct();
                matching = [.. existing.Where(wanted.Matches)];
                listsAt = Link.Shard.Now.PlusMs(Link.Cluster.Options.MetadataMaxAgeMs);
            }
            var topics =
                matching.Union(wanted.Literals).Where(WillExist).Order(StringComparer.Ordinal).ToList();
            var missing =
                wanted.Names.Where(name => !topics.Exists(topic => wanted.Matches(name, topic))).ToList();
            foreach (var name in isClassic ? missing.Except(_missing) : [])
            {
                var code = name.StartsWith('^')
                    ? ErrorCode.UnknownTopicOrPart
                    : Link.AbsenceOf(new(name, 0))!.Value;
                session.Fail(Errors.Of(code, $"Subscribed topic not available: {name}"), name);
            }
            _missing = missing;
            onTopics(isClassic ? topics : [.. topics.Union(wanted.Literals).Order(StringComparer.Ordinal)]);
            await Link.Pause(CheckMs);
        }
    }

    private bool WillExist(string topic) => Link.AbsenceOf(new(topic, 0)) is not { } absence
        || (absence == ErrorCode.UnknownTopicOrPart && Link.Cluster.Options.AllowAutoTopicCreation);
}
