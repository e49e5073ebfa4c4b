using System;
using System.Collections.Generic;
using System.Text;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Keeps lines of text that a node can do without. The last line is the checksum of the others, so a damaged
/// file reads like a missing one.
/// </summary>
internal static class SealedText
{
    private const int SizeMaxBytes = 64 * 1024;

    /// <summary>Returns false if the file keeps its old lines, as on a full disk.</summary>
    public static async EngineTask<bool> Write(LogDirectory directory, string name, IEnumerable<string> lines)
    {
        var text = string.Join('\n', lines);
        var bytes = Encoding.UTF8.GetBytes($"{text}\n{SealOf(text)}\n");
        Invariant.Assert(bytes.Length <= SizeMaxBytes);
        return !directory.IsOffline
            && directory.Room.TryTake(SpaceUse.State, DiskRoom.CheckpointBytes)
            && await AtomicFile.Write(directory.Disk, name, bytes) == IoStatus.Ok;
    }

    /// <summary>Returns no lines if the file is missing or damaged.</summary>
    public static async EngineTask<string[]> Read(LogDirectory directory, string name)
    {
        var bytes = directory.IsOffline
            ? null
            : (await AtomicFile.Read(directory.Disk, name, SizeMaxBytes)).Content;
        return Encoding.UTF8.GetString(bytes ?? []).Split('\n') is [.. var lines, var seal, ""]
            && string.Equals(seal, SealOf(string.Join('\n', lines)), StringComparison.Ordinal)
                ? lines
                : [];
    }

    /// <summary>Returns the checksum of a text in eight digits.</summary>
    public static string SealOf(string text) => $"{Crc32C.Of(Encoding.UTF8.GetBytes(text)):x8}";
}
