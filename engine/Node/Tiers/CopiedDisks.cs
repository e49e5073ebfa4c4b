using System.Globalization;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Settings;

namespace Testbed.Node.Tiers;

/// <summary>Keeps a clone from deleting the objects of an original that is stopped.</summary>
/// <remarks>
/// A running original disputes its clone's first mark (<see cref="StoreGuard"/>), but a stopped one cannot.
/// So a broker records when its files were created, with the generation of the store and the highest broker
/// epoch of the cluster. If it starts on other files, it is either a clone, or has been moved to a new disk.
/// It deletes nothing until one of these shows that no other cluster has the original disks:
/// <code>
///   another broker has run since before the copy    this broker alone has moved
///   the generation has changed                      an operator has decided
/// </code>
/// </remarks>
internal sealed class CopiedDisks(TierContext context)
{
    public const string FileName = ".tiered-origin";

    private Origin? _saved;
    private string? _files;    // null until the file is read
    private Instant _settledAt;

    /// <summary>Whether the disks are known to be the cluster's only ones.</summary>
    public bool AreOwn => _files is not null && !AreCopies;

    /// <summary>Whether only an operator can tell that.</summary>
    public bool AwaitsDecision => AreCopies && context.Shard.Now >= _settledAt && !HasWitness;

    private bool AreCopies => _saved is { Files.Length: > 0 } saved && _files is { Length: > 0 }
        && saved.Files != _files && saved.Generation == context.Ledger.Generation;

    private bool HasWitness =>
        context.Image.LiveBrokers.Any(it => it.Id != context.Self && it.Epoch <= _saved!.BrokerEpoch);

    /// <summary>Called in each round, before the store is changed.</summary>
    public async EngineTask Check()
    {
        if (context.Directories().FirstOrDefault(static it => !it.IsOffline)?.Disk is not { } disk
            || (_files is null && !await Read(disk)))
        {
            return;
        }
        if (AreCopies && (context.Shard.Now < _settledAt || !HasWitness))
        {
            return;
        }
        var epoch = context.Image.Brokers.Select(static it => it.Epoch).DefaultIfEmpty().Max();
        var present = new Origin(await disk.CreationId(), context.Ledger.Generation, epoch);
        if (present != _saved && !context.IsStopped
            && await AtomicText.Write(disk, FileName, present.Format()) == IoStatus.Ok)
        {
            (_saved, _files) = (present, present.Files);
        }
    }

    private async EngineTask<bool> Read(IDisk disk)
    {
        var (status, text) = await AtomicText.Read(disk, FileName);
        if (status is not (IoStatus.Ok or IoStatus.NotFound))
        {
            return false;
        }
        (_saved, _files) = (Origin.TryParse(text), await disk.CreationId());

        // In the copy of a running cluster, the original's brokers count as live until their sessions end.
        var sessionMs = context.Values().Duration(Setting.Controller.BrokerSessionTimeoutMs);
        _settledAt = context.Shard.Now.PlusMs(2 * sessionMs);
        return true;
    }

    private sealed record Origin(string Files, long Generation, long BrokerEpoch)
    {
        public static Origin? TryParse(string? text) =>
            text?.Split('\n') is [var files, var first, var second, ""]
            && long.TryParse(first, CultureInfo.InvariantCulture, out var generation)
            && long.TryParse(second, CultureInfo.InvariantCulture, out var epoch)
                ? new(files, generation, epoch)
                : null;

        public string Format() =>
            string.Create(CultureInfo.InvariantCulture, $"{Files}\n{Generation}\n{BrokerEpoch}\n");
    }
}
