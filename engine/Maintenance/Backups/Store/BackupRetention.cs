using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Maintenance.Backups;

/// <summary>Decides which backups a new one displaces.</summary>
/// <remarks>
/// <para>
/// A <i>series</i> is the backups of one cluster with one choice of topics. The cluster's id does not tell it
/// from one that was founded anew after its volumes were lost. So two backups are of one cluster if they have
/// a topic's id or a log directory's id in common, or if a chain of such backups joins them.
/// </para>
/// <para>
/// A backup displaces an older one of its series unless it is damaged, or lacks something that the older one
/// has. The run has just checked its new backup, so a backup expires only if that one displaces it.
/// </para>
/// </remarks>
/// <param name="Count">A backup stays until so many others displace it.</param>
/// <param name="AgeMs">
/// A backup also stays until one of those is so old. An operator can then go back that far, also after the
/// job has not run for a long time, or its clock has jumped.
/// </param>
internal sealed record BackupRetention(int Count, long AgeMs = 0)
{
    /// <summary>Sorts backups into their series. Both orders begin with the newest.</summary>
    /// <param name="backups">The oldest is first.</param>
    public static List<List<ListedBackup>> SeriesOf(IReadOnlyList<ListedBackup> backups)
    {
        var all = new List<(HashSet<Uuid> Ids, List<ListedBackup> Backups)>();
        foreach (var backup in backups.Reverse())
        {
            // Release 7 has stored no id for a cluster without topics.
            var index = all.FindIndex(it => it.Backups[0].Choice == backup.Choice
                && (backup.Ids is [] || backup.Ids.Any(it.Ids.Contains)));
            if (index < 0)
            {
                index = all.Count;
                all.Add(([], []));
            }
            all[index].Ids.UnionWith(backup.Ids);
            all[index].Backups.Add(backup);
        }
        return all.ConvertAll(static it => it.Backups);
    }

    /// <param name="series">The series of the new backup, which is its first.</param>
    public List<ListedBackup> Expired(List<ListedBackup> series)
    {
        return [.. series.Where(IsExpired).Reverse()];

        bool IsExpired(ListedBackup older, int index)
        {
            var displacing = series.Take(index).Where(newer => Displaces(newer, older)).ToList();
            return Displaces(series[0], older) && displacing.Count >= Count
                && series[0].TimeMs - displacing[^1].TimeMs >= AgeMs;
        }
    }

    /// <summary>Returns the backups that must be whole for the expired ones to go.</summary>
    /// <inheritdoc cref="Expired"/>
    public IEnumerable<ListedBackup> ReliedOn(List<ListedBackup> series) => Expired(series)
        .SelectMany(older => series.Where(newer => Displaces(newer, older)).Take(Count)).Distinct();

    private static bool Displaces(ListedBackup newer, ListedBackup older) =>
        !newer.IsDamaged && !newer.Lacks.Except(older.Lacks).Any();
}
