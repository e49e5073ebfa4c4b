using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Maintenance.Backups;

/// <summary>Deletes the backups that a new one displaces, and the objects that no backup needs.</summary>
internal sealed class BackupPruning(BackupWriter writer, BackupReport report)
{
    private readonly HashSet<StoredRange> _whole = [.. report.Manifest.Ranges];

    private BackupObjects Objects => writer.Store.Objects;

    /// <param name="retention">Null to keep all backups.</param>
    public async EngineTask Run(BackupRetention? retention)
    {
        var store = await BackupStore.Open(Objects);
        var (backups, unreadable) = await store.List();
        var all = BackupRetention.SeriesOf(backups).FindAll(it => it[0].Choice == report.Backup.Choice);
        var own = all.Find(it => it.Exists(one => one.Key == report.Backup.Key));
        report.Unreadable = unreadable.ConvertAll(BackupKeys.IdOf);
        report.OfOtherClusters = [.. all.Where(it => it != own).SelectMany(static it => it)];
        if (own?[0].Key == report.Backup.Key && retention is not null
            && await CheckReliedOn(store, retention, own))
        {
            var expired = retention.Expired(own);
            await writer.Remove(expired.ConvertAll(static it => it.Key));
            report.Deleted = expired.ConvertAll(static it => it.Id);
        }
        await writer.Sweep(takesFormer: retention is not null, backups);
    }

    /// <summary>
    /// Reads the backups that would displace others, and marks the damaged ones in the series. Returns false
    /// if none would.
    /// </summary>
    private async EngineTask<bool> CheckReliedOn(
        BackupStore store, BackupRetention retention, List<ListedBackup> series)
    {
        var read = new List<string>();
        while (retention.ReliedOn(series).FirstOrDefault(it => !read.Contains(it.Key)) is { } next)
        {
            read.Add(next.Key);
            var manifest = next == series[0] ? report.Manifest : await store.TryManifest(next.Key);
            var isWhole = manifest is not null && await IsWhole(manifest);
            series[series.IndexOf(next)] = next with { IsDamaged = !isWhole };
        }
        return read is [_, ..];
    }

    private async EngineTask<bool> IsWhole(BackupManifest manifest)
    {
        var unknown = manifest.Ranges.Where(it => !_whole.Contains(it)).GroupBy(static it => it.Key).ToList();
        await Overlapped.Run(unknown, PieceReader.ReadsAtOnce, async ranges =>
        {
            if ((await Objects.Read([.. ranges])).Any(static it => it.IsEmpty))
            {
                writer.Damaged.Add(ranges.Key);
            }
            else
            {
                _whole.UnionWith(ranges);
            }
        });
        return manifest.Ranges.All(_whole.Contains);
    }
}
