using System.Collections.Generic;
using Testbed.Models.Replication;

namespace Testbed.Tests.Sim.Replication;

/// <summary>A mistake in the rules, the smallest world in which it shows, and how.</summary>
/// <param name="Rules">With the one mistake.</param>
/// <param name="Epochs">As many as it takes.</param>
/// <param name="MinInSync">The smallest min.insync.replicas with which it shows.</param>
/// <param name="Crashes">As many as it takes.</param>
/// <param name="Steps">Of the shortest way to the harm.</param>
/// <param name="Harm">The violation reported at the end of that path.</param>
/// <param name="Promise">
/// The promise that the trace checker reports as broken on that path. Null if the checker cannot tell,
/// because it does not know which brokers are fenced.
/// </param>
internal sealed record ReplicationMistake(
    ReplicationRules Rules, int Epochs, int MinInSync, int Crashes, int Steps, string Harm, string? Promise)
{
    private static readonly ReplicationRules Right = new();

    public static SortedDictionary<string, ReplicationMistake> All { get; } = new()
    {
        [nameof(ReplicationRules.CommitsWithoutAll)] = new(
            Right with { CommitsWithoutAll = true }, Epochs: 2, MinInSync: 1, Crashes: 0, Steps: 6,
            "node 2 is in sync without the committed record 0", "I5"),
        [nameof(ReplicationRules.CommitsBelowMinInSync)] = new(
            Right with { CommitsBelowMinInSync = true }, Epochs: 2, MinInSync: 2, Crashes: 0, Steps: 5,
            "node 2 is eligible without the committed record 0", "I3"),
        [nameof(ReplicationRules.CommitsWithoutNewcomers)] = new(
            Right with { CommitsWithoutNewcomers = true }, Epochs: 2, MinInSync: 1, Crashes: 0, Steps: 10,
            "node 1 is in sync without the committed record 0", "I2"),
        [nameof(ReplicationRules.ShrinksAtOnce)] = new(
            Right with { ShrinksAtOnce = true }, Epochs: 2, MinInSync: 1, Crashes: 0, Steps: 4,
            "node 1 is in sync without the committed record 0", "I5"),
        [nameof(ReplicationRules.TruncatesToHighWatermark)] = new(
            Right with { TruncatesToHighWatermark = true }, Epochs: 2, MinInSync: 1, Crashes: 0, Steps: 9,
            "node 1 is eligible without the committed record 0", "I2"),
        [nameof(ReplicationRules.BelievesBeforeTruncating)] = new(
            Right with { BelievesBeforeTruncating = true }, Epochs: 2, MinInSync: 1, Crashes: 0, Steps: 9,
            "node 0 treats an uncommitted record as committed at 0", "I12"),
        [nameof(ReplicationRules.CountsDivergingLogs)] = new(
            Right with { CountsDivergingLogs = true }, Epochs: 2, MinInSync: 1, Crashes: 0, Steps: 10,
            "node 1 is in sync without the committed record 0", "I5"),
        [nameof(ReplicationRules.CountsOtherEpochs)] = new(
            Right with { CountsOtherEpochs = true }, Epochs: 3, MinInSync: 2, Crashes: 0, Steps: 16,
            "node 0 is in sync without the committed record 0", "I5"),
        [nameof(ReplicationRules.AdmitsOldIncarnations)] = new(
            Right with { AdmitsOldIncarnations = true }, Epochs: 2, MinInSync: 2, Crashes: 1, Steps: 12,
            "node 1 is in sync without the committed record 0", "I2"),
        [nameof(ReplicationRules.CountsOldIncarnations)] = new(
            Right with { CountsOldIncarnations = true }, Epochs: 2, MinInSync: 2, Crashes: 1, Steps: 13,
            "node 1 is in sync without the committed record 0", "I2"),
        [nameof(ReplicationRules.AdmitsBelowEpochStart)] = new(
            Right with { AdmitsBelowEpochStart = true }, Epochs: 2, MinInSync: 1, Crashes: 0, Steps: 14,
            "node 2 is in sync without the committed record 0", "I8"),
        [nameof(ReplicationRules.AdmitsFenced)] = new(
            Right with { AdmitsFenced = true }, Epochs: 2, MinInSync: 1, Crashes: 0, Steps: 6,
            "node 0 is in sync, and fenced", null),
        [nameof(ReplicationRules.AltersWithoutComparing)] = new(
            Right with { AltersWithoutComparing = true }, Epochs: 2, MinInSync: 1, Crashes: 0, Steps: 9,
            "node 1 is in sync without the committed record 0", "I8"),
        [nameof(ReplicationRules.ForgetsEarlierRequests)] = new(
            Right with { ForgetsEarlierRequests = true }, Epochs: 2, MinInSync: 1, Crashes: 0, Steps: 11,
            "node 0 is in sync without the committed record 0", "I2"),
        [nameof(ReplicationRules.KeepsUncleanReplicas)] = new(
            Right with { KeepsUncleanReplicas = true }, Epochs: 2, MinInSync: 2, Crashes: 1, Steps: 8,
            "node 2 is eligible without the committed record 0", "I2"),
    };

    public ReplicationBounds Bounds => new(Epochs, Records: 1, MinInSync) { Crashes = Crashes };
}
