using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>
/// One bug for each model of the admin APIs, of the lookups in a log, and of the state that a node derives
/// from its metadata.
/// </summary>
internal static class PlantedAdminBugs
{
    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        // DeleteAcls also deletes the ACLs of other hosts.
        new("acl-filter-ignores-host", ["C10"], [
            new(
                "engine/Node/Controller/Access/AclRequests.cs",
                "var filter = Filter(one);",
                "var filter = Filter(one) with { Host = null };"),
        ]) { NeedsSecurity = true },

        // DescribeAcls lists a prefixed ACL under the literal resource of the same name.
        new("acl-patterns-merged", ["C11"], [
            new(
                "engine/Node/Controller/Access/AclRequests.cs",
                "(acl.ResourceType, acl.ResourceName, acl.PatternType)",
                "(acl.ResourceType, acl.ResourceName)"),
        ]) { NeedsSecurity = true },

        // The authorizer rebuilds its index only when the number of ACLs has grown.
        new("authorizer-misses-deletions", ["K8"], [
            new(
                "engine/Node/Authorization/Authorizer.cs",
                "!ReferenceEquals(records, _built.Records))",
                "!(records.Count <= (_built.Records as System.Collections.ICollection)?.Count))"),
        ]) { NeedsSecurity = true },

        // The index of a broker's replicas has at most two partitions of each topic.
        new("replica-index-incomplete", ["K8"], [
            new(
                "engine/Node/Controller/Image/MetadataImage.cs",
                "_replicas.Add(new(broker, topic.Name, index));",
                "_replicas.Add(new(broker, topic.Name, index % 2));"),
        ]),

        // AlterClientQuotas keeps a quota if its removal names the current value.
        new("quota-removal-ignored", ["C10"], [
            new(
                "engine/Node/Controller/Access/QuotaAlteration.cs",
                "change.Remove ? known is not null : known != change.Value",
                "known != change.Value"),
        ]),

        // A strict filter of DescribeClientQuotas also matches entities with further parts.
        new("quota-filter-not-strict", ["C11"], [
            new(
                "engine/Node/Controller/Access/QuotaDescription.cs",
                "parts.Count == request.Components.Count",
                "parts.Count >= request.Components.Count"),
        ]),

        // The creation of a topic does not count for controller_mutation_rate.
        new("mutations-not-charged", ["C10"], [
            new("engine/Node/Requests/Admin/TopicsCreated.cs", "quota.Spend(plan.PartitionCount);", ""),
        ]) { NeedsSecurity = true },

        // A SCRAM credential is stored with the default number of iterations.
        new("scram-iterations-lost", ["C10"], [
            new(
                "engine/Node/Controller/Access/ScramAlteration.cs",
                "ScramMechanism.Find(entry.Mechanism)!, entry.Iterations)",
                "ScramMechanism.Find(entry.Mechanism)!)"),
        ]),

        // A renewal extends a token beyond its maximum lifetime.
        new("token-outlives-its-maximum", ["C10"], [
            new(
                "engine/Node/Controller/Access/DelegationTokens.cs",
                "token.MaxTimestamp - nowMs)",
                "_lifetimeMs)"),
        ]) { NeedsSecurity = true },

        // DescribeDelegationToken shows each user the tokens of all users.
        new("tokens-shown-to-all", ["C11"], [
            new(
                "engine/Node/Controller/Access/DelegationTokens.cs",
                "Holders(token).Contains(access.Who!.Principal)",
                "Holders(token).Any()"),
        ]) { NeedsSecurity = true },

        // A login does not check whether its token has expired.
        new("expired-token-accepted", ["A1"], [
            new(
                "engine/Node/Serving/Security/ScramUsers.cs",
                "&& security.Tokens.IsValid(token) ? token",
                "? token"),
        ]) { NeedsSecurity = true },

        // The envelope of a forwarded request does not say that its sender has used a token.
        new("token-begets-token", ["C10", "A1"], [
            new("engine/Node/Metadata/Envelopes.cs", "TokenAuthenticated = who.IsByToken,", ""),
        ]) { NeedsSecurity = true },

        // APPEND to a list that is not set starts from an empty list instead of the default.
        new("append-forgets-default", ["C10"], [
            new(
                "engine/Node/Controller/Configs/ConfigChange.cs",
                "before ?? definition.Default ?? \"\"",
                "before ?? \"\""),
        ]),

        // The configs of a deleted topic stay, and pass to the next topic of that name.
        new("deleted-topic-keeps-configs", ["C10"], [
            new(
                "engine/Node/Controller/Image/MetadataImage.cs",
                "_configs = _configs.Remove(new ConfigResource(ConfigResourceType.Topic, topic.Name));",
                ""),
        ]),

        // DescribeConfigs ranks the cluster's value above the broker's own.
        new("cluster-config-comes-first", ["C11"], [
            new(
                "engine/Node/Settings/BrokerValues.cs",
                "foreach (var (source, given) in _layers)",
                "foreach (var (source, given) in new[] { _layers[1], _layers[0], _layers[2] })"),
        ]),

        // The request that waits for a block of producer ids does not use up its id.
        new("producer-id-given-twice", ["C10"], [
            new(
                "engine/Node/Requests/Admin/ProducerIds.cs",
                "isGiven ? new ProducerId(_next++)",
                "isGiven ? new ProducerId(_next)"),
        ]),

        // The cursor of DescribeTopicPartitions also applies to the topics after its own.
        new("page-skips-partition", ["C11"], [
            new(
                "engine/Node/Requests/Reading/DescribeTopicPartitionsHandler.cs",
                "request.Cursor?.TopicName == name ? request.Cursor.PartitionIndex : 0",
                "request.Cursor?.PartitionIndex ?? 0"),
        ]),

        // The ACLs of a topic apply only to requests that use its name.
        new("topic-id-evades-acls", ["C11"], [
            new("engine/Node/Serving/NodeContext.cs", "? Image.Topic(id)?.Name : topic)", "? null : topic)"),
        ]) { NeedsSecurity = true },

        // DescribeLogDirs takes an empty list of partitions for all partitions.
        new("log-dirs-filter-ignored", ["C11"], [
            new(
                "engine/Node/Requests/Admin/DescribeLogDirsHandler.cs",
                "wanted?.Contains(one.Name) != false",
                "!(wanted?.Count > 0) || wanted.Contains(one.Name)"),
        ]),

        // ListOffsets does not check the client's leader epoch.
        new("lookup-ignores-epoch", ["C11"], [
            new(
                "engine/Node/Requests/Reading/ListOffsetsHandler.cs",
                "CheckLeader(part.CurrentLeaderEpoch)",
                "CheckLeader()"),
        ]),

        // A leader serves a fetch from an earlier process of a follower (KIP-903).
        new("old-broker-fetches", ["C11"], [
            new(
                "engine/Node/Requests/Fetching/FetchReading.cs",
                "known.Epoch <= epoch",
                "known.Epoch <= epoch + 1"),
        ]) { Replicas = 3 },

        // A refusal names the leader with the epoch before the current one (KIP-951).
        new("leader-hint-of-old-epoch", ["C11"], [
            new(
                "engine/Node/Requests/LeaderHints.cs",
                "known.LeaderEpoch.Value);",
                "known.LeaderEpoch.Value - 1);"),
        ]) { Replicas = 3 },

        // DescribeQuorum gives the last committed offset as the high watermark.
        new("quorum-watermark-inclusive", ["C11"], [
            new(
                "engine/Node/Requests/Quorum/QuorumAdmin.cs",
                "result.HighWatermark = quorum.HighWatermark.Value;",
                "result.HighWatermark = quorum.HighWatermark.Value - 1;"),
        ]) { Replicas = 3 },

        // The quorum's leader takes a late UpdateRaftVoter from an earlier epoch.
        new("stale-voter-update-accepted", ["K13"], [
            new(
                "engine/Node/Requests/Quorum/VoterAdmin.cs",
                "request.CurrentLeaderEpoch < quorum.Epoch.Value",
                "request.CurrentLeaderEpoch < 0"),
        ]) { Replicas = 3 },

        // A response to an old version of Vote or Fetch has the leader's address, and cannot be encoded.
        new("old-raft-request-fails", ["no-exception"], [
            new("engine/Node/Requests/Quorum/QuorumHandler.cs", "exchange.Version >= (", "int.MaxValue >= ("),
        ]) { Replicas = 3 },

        // The broker stores the first of two batches, and silently drops the second.
        new("second-batch-dropped", ["raw-response"], [
            new(
                "engine/Node/Requests/Producing/BatchAppender.cs",
                "var verdict = BatchValidator",
                "var frame = BatchFrame.Of(records.Span);\n"
                + "records = frame.Framing == BatchFraming.Whole ? records[..(int)frame.SizeBytes] : records;"
                + "var verdict = BatchValidator"),
        ]),

        // A fetch session may change between topic names and topic ids.
        new("session-changes-naming", ["raw-response"], [
            new(
                "engine/Node/Requests/Fetching/FetchSessions.cs",
                "session.UsesTopicIds != version >= FirstVersionWithTopicIds",
                "version < 0"),
        ]),

        // A connection may log in again as another user (KIP-368).
        new("user-changed-in-session", ["A1"], [
            new(
                "engine/Node/Serving/Security/SaslSession.cs",
                "peer != (connection.Login.Peer ?? peer)",
                "peer.Host != (connection.Login.Peer ?? peer).Host"),
        ]) { NeedsSecurity = true },
    ];
}
