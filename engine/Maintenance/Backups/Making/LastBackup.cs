using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;
using Testbed.Node.Controller;
using Testbed.Wire;

namespace Testbed.Maintenance.Backups;

/// <summary>Keeps the time of a cluster's last whole backup in its <see cref="ClusterNotes"/>.</summary>
internal static class LastBackup
{
    public static string Note => QuotaEntity.LastBackup.ClientId!;

    /// <summary>Returns null if the cluster has had no backup.</summary>
    public static long? TimeMsOf(MetadataImage image) =>
        image.Quotas.TryGetValue(QuotaEntity.LastBackup, out var values) ? (long)values.Values.Max() : null;

    /// <summary>Returns null also if the cluster does not answer, or the user may not see the note.</summary>
    public static async EngineTask<long?> ReadTimeMs(ClusterQueries queries)
    {
        try
        {
            var notes = await new ClusterNotes(queries).Read();
            return notes.FindAll(static it => it.Text == Note) is [var note] ? note.Number : null;
        }
        catch (MaintenanceException)
        {
            return null;
        }
    }

    /// <summary>Returns the reason of a failure, or null.</summary>
    public static async EngineTask<string?> Write(ClusterQueries queries, long timeMs) =>
        await new ClusterNotes(queries).Write(Note, timeMs) is not ErrorCode.None and var error
            ? queries.WordsOf(error, null)
            : null;
}
