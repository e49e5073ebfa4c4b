using System;
using System.Globalization;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Node.Logs;

/// <summary>
/// Reads and writes Kafka's .kafka_cleanshutdown marker, which means that a log directory is fully synced and
/// needs no recovery. The marker is deleted before any log is opened, so that it cannot survive a later crash
/// (KAFKA-10471).
/// </summary>
internal static class CleanShutdown
{
    private const string FileName = ".kafka_cleanshutdown";
    private const string EpochKey = "\"brokerEpoch\":";
    private const long NoEpoch = -1;

    /// <summary>Writes the marker durably. Returns false on a disk error.</summary>
    public static async EngineTask<bool> Leave(IDisk disk, long brokerEpoch)
    {
        var text = $$"""{"version":0,"brokerEpoch":{{brokerEpoch}}}""";
        return await AtomicText.Write(disk, FileName, text) == IoStatus.Ok;
    }

    /// <summary>
    /// Reads and durably deletes the marker. The directory is synced even if there is no marker, because a
    /// power failure could undo an earlier startup's unsynced deletion.
    /// </summary>
    public static async EngineTask<TakenMarker> Take(IDisk disk)
    {
        var (_, text) = await AtomicText.Read(disk, FileName);
        var deleted = await disk.Delete(FileName);
        if (!deleted.IsOk && deleted.Status != IoStatus.NotFound)
        {
            return new TakenMarker(IsTaken: false, null);
        }
        var synced = await disk.SyncDirectory("");
        return new TakenMarker(synced.IsOk, deleted.IsOk ? EpochIn(text ?? "") : null);
    }

    private static long EpochIn(string text)
    {
        var key = text.IndexOf(EpochKey, StringComparison.Ordinal);
        if (key < 0)
        {
            return NoEpoch;    // corrupt, or from a Kafka version that wrote no epoch
        }
        var start = key + EpochKey.Length;
        var end = start;
        while (end < text.Length && char.IsAsciiDigit(text[end]))
        {
            end++;
        }
        return long.TryParse(text.AsSpan(start, end - start), CultureInfo.InvariantCulture, out var epoch)
            ? epoch
            : NoEpoch;
    }
}

/// <summary>The result of deleting the clean shutdown marker.</summary>
/// <param name="IsTaken">False on a disk error.</param>
/// <param name="BrokerEpoch">
/// The broker epoch in the marker; -1 if it had none, null if there was no marker.
/// </param>
internal readonly record struct TakenMarker(bool IsTaken, long? BrokerEpoch);
