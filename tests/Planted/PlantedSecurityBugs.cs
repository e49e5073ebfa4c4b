using System.Collections.Generic;
using System.Linq;

namespace Testbed.Tests.Planted;

/// <summary>The bugs that the simulator must find in logins, ACLs and quotas.</summary>
internal static class PlantedSecurityBugs
{
    private const string Requests = "engine/Node/Requests/";
    private const string Serving = "engine/Node/Serving/";
    private const string IsDenied = "node.IsDenied(access, topic, topicId)";
    private const string IsConsumer = "request is { ReplicaId: < 0, ReplicaState.ReplicaId: < 0 }";
    private const string IsProof = "scram.IsProof(proof, _credential!.StoredKey.Span, messages)";
    private const string MutesLonger = "!IsOn || shard.Now.PlusMs(ms) > _until";

    public static IReadOnlyList<PlantedBug> All => [.. Bugs.Select(bug => bug with { NeedsSecurity = true })];

    private static IReadOnlyList<PlantedBug> Bugs { get; } =
    [
        // The broker accepts every SCRAM proof for a known user.
        new("scram-proof-ignored", ["A1"], [
            new(Serving + "Security/ScramServer.cs", IsProof, "(_credential!.Iterations > 0)"),
        ]),

        // An ACL that denies has no effect if another ACL allows.
        new("deny-acl-ignored", ["A2"], [
            new("engine/Node/Authorization/AclIndex.cs", "Finding.Denied", "Finding.NotAllowed"),
        ]),

        // Only the fetch that creates a session is authorized, so a consumer keeps a revoked permission.
        new("fetch-authorized-once", ["A2"], [
            new(Requests + "Fetching/FetchReading.cs", IsDenied, $"request.SessionEpoch <= 0 && {IsDenied}"),
        ]),

        // A follower's fetch is charged to the consumer quota of the brokers' user.
        new("replica-fetch-throttled", ["Q2"], [
            new(Requests + "Fetching/FetchHandler.cs", IsConsumer, "true"),
        ]) { Replicas = 3 },

        // Produced bytes are not charged to the quota.
        new("produce-not-charged", ["Q1"], [
            new(Serving + "Quotas/RequestQuotas.cs", "exchange.RequestBytes", "0"),
        ]),

        // Produced bytes are charged as bits.
        new("produce-overcharged", ["Q1"], [
            new(Serving + "Quotas/RequestQuotas.cs", "exchange.RequestBytes", "8L * exchange.RequestBytes"),
        ]),

        // A broker accepts each delegation token that has the right HMAC, even after it was revoked.
        new("revoked-token-accepted", ["A1"], [
            new(
                Serving + "Security/ScramUsers.cs",
                "? token : null;",
                """? token : new() { TokenId = id, Owner = "User:a", ExpirationTimestamp = 1L << 42 };"""),
        ]),

        // The response has a throttle time, but a client that ignores it is served at once (KIP-219).
        new("throttled-not-muted", ["Q1"], [
            new(Serving + "Quotas/ConnectionMute.cs", MutesLonger, "ms < 0"),
        ]),

        // A client takes a dead KDC for wrong credentials, and gives up.
        new("kdc-outage-ends-login", ["A1"], [
            new("engine/Client/Security/SaslLogin.cs", "? CloseReason.Unreachable :", "? Failure :"),
        ]),

        // A range in an ACL ignores the bits of its prefix after the last whole byte.
        new("acl-range-too-wide", ["K8"], [
            new("engine/Node/Authorization/AddressRange.cs", "rest == 0 ||", "rest >= 0 ||"),
        ]),
    ];
}
