using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Node.Quorum;

/// <summary>
/// Sets the files of a damaged metadata log aside, so that the replica fetches the log again. The election
/// state says so first, which keeps the replica from voting until it has caught up, also after a crash.
/// </summary>
internal static class DamagedQuorumLog
{
    /// <param name="disk">The metadata log's directory.</param>
    /// <param name="sound">A snapshot that stays.</param>
    /// <returns>False on a disk error.</returns>
    public static async EngineTask<bool> SetAside(IDisk disk, SnapshotId? sound)
    {
        var (status, text) = await AtomicText.Read(disk, QuorumLog.StatePath);
        var state =
            status == IoStatus.NotFound ? ElectionState.Initial : QuorumStateText.TryParse(text ?? "");
        var listing = await disk.List(QuorumLog.Directory);
        if (state is null || listing.Status != IoStatus.Ok || await AtomicText.Write(
            disk, QuorumLog.StatePath,
            QuorumStateText.Format(state with { HasLostLog = true })) != IoStatus.Ok)
        {
            return false;
        }
        foreach (var path in listing.Names.Where(IsOfLog).Select(PathOf))
        {
            if (!(await disk.Rename(path, path + LogFileNames.TornSuffix)).IsOk)
            {
                return false;
            }
        }
        return true;

        bool IsOfLog(string name) => !IsAside(name)
            && (char.IsAsciiDigit(name[0]) || name == LeaderEpochCheckpoint.FileName)
            && !(SnapshotStore.TryParse(name, out var id) && id == sound);
    }

    /// <summary>Deletes the files that were set aside.</summary>
    public static async EngineTask Delete(IDisk disk)
    {
        foreach (var name in (await disk.List(QuorumLog.Directory)).Names.Where(IsAside))
        {
            await disk.Delete(PathOf(name));
        }
    }

    private static bool IsAside(string name) =>
        name.EndsWith(LogFileNames.TornSuffix, StringComparison.Ordinal);

    private static string PathOf(string name) => $"{QuorumLog.Directory}/{name}";
}

/// <summary>The node has set its damaged metadata log aside.</summary>
internal readonly record struct QuorumLogSetAside(string Reason) : ITraceEvent
{
    public string Name => "quorum-log-set-aside";

    public void Describe(ITraceFields fields) => fields.Add("reason", Reason);
}
