using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Backups;
using Testbed.Node.Quorum;
using Xunit;

namespace Testbed.Tests.Runner;

/// <summary>The decisions about which backups and objects a run deletes.</summary>
public sealed class BackupRetentionTests
{
    private const string Run = "0000000005-00000000000000aa";

    /// <summary>
    /// A word is a backup, and the last one is new. Its digits are its ids, "x" means damaged, "a" and "b"
    /// are partitions that it lacks, and "+" is another choice of topics. The result has the expired places.
    /// </summary>
    [Theory]
    [InlineData("1 1 1 1", 2, "0 1")]
    [InlineData("1 1x 1", 2, "")]
    [InlineData("1 1x 1 1", 2, "0 1")]
    [InlineData("1 1 1x", 1, "")]
    [InlineData("1 1 1a 1a", 1, "2")]
    [InlineData("1a 1b 1a", 1, "0")]
    [InlineData("1a 1b 1", 1, "0 1")]
    [InlineData("1 1 2 2", 1, "2")]
    [InlineData("1 12 23 3", 1, "0 1 2")]
    [InlineData("1 1+ 1 1+", 1, "1")]
    public void A_backup_expires_when_enough_others_displace_it(string store, int count, string expired) =>
        Assert.Equal(expired, Expired(store, new(count)));

    [Theory]
    [InlineData(1, 2, "0 1")]
    [InlineData(4, 2, "0")]
    [InlineData(1, 3, "0")]
    [InlineData(1, 4, "")]
    public void Both_the_count_and_the_age_keep_a_backup(int count, long ageMs, string expired) =>
        Assert.Equal(expired, Expired("1 1 1 1 1", new(count, ageMs)));

    [Theory]
    [InlineData("packs/0000000004-00000000000000ff-00000001", true)]
    [InlineData($"packs/{Run}-00000001", true)]
    [InlineData("packs/0000000005-00000000000000ab-00000001", false)]
    [InlineData("packs/0000000003-0000000000000001-00000009", false)]
    [InlineData("catalogs/0000000003-0000000000000001-00000002", true)]
    [InlineData("metadata/12-0000abcd.checkpoint", true)]
    [InlineData("metadata/notes.checkpoint", false)]
    [InlineData("packs/holiday-photos-of-the-last-summer.zip", false)]
    public void A_sweep_spares_later_runs_unreadable_backups_and_foreign_files(string key, bool isGarbage)
    {
        var garbage = new BackupGarbage(Run, takesFormer: true);
        garbage.Mark("manifests/0000000003-0000000000000001-00000010-20270101T000000.000Z", manifest: null);

        Assert.Equal(isGarbage, garbage.Has(key));
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public void Equal_topics_on_other_disks_are_another_cluster_after_a_restore(bool isRestored, int count)
    {
        var clusterId = isRestored ? RestoredIds.Of("a backup") : "moved";
        var manifest = new BackupManifest(clusterId, 0, new("", 0, 0, 0), [new(new(1, 1), new("t", 0))]);

        var series = BackupRetention.SeriesOf(
        [
            ListedBackup.Of("first", manifest with { Directories = [new(2, 1)] }),
            ListedBackup.Of("second", manifest with { Directories = [new(2, 2)] }),
        ]);

        Assert.Equal(count, series.Count);
    }

    private static string Expired(string store, BackupRetention retention)
    {
        var backups = store.Split(' ').Select(static (word, place) => new ListedBackup
        {
            Key = $"{place}",
            TimeMs = place,
            Choice = word.Contains('+') ? "+orders" : "",
            Ids = [.. word.Where(char.IsDigit).Select(static it => new Uuid(1, it))],
            Lacks = [.. word.Where(static it => it is 'a' or 'b').Select(static it => $"{it}")],
            IsDamaged = word.Contains('x'),
        });
        var series = BackupRetention.SeriesOf([.. backups])[0];
        return string.Join(' ', retention.Expired(series).Select(static it => it.Key));
    }
}
