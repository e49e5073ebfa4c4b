using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Node.Placement;

/// <summary>
/// A file in each log directory that lists the topics whose committed records may be unsynced there.
/// <code>
/// files ID                changes when the directory is replaced by a copy
/// incarnations ID ...     the last registered process, and those that have started since
/// unsynced ID ...         the topics
/// CHECKSUM                of the lines above; files of release 7 have none
/// </code>
/// </summary>
internal sealed record DurabilityFile(string Files, List<Uuid> Incarnations, List<Uuid> Unsynced)
{
    public const string FileName = "unsynced-topics";

    /// <summary>Returns null if the file is missing or damaged.</summary>
    public static async EngineTask<DurabilityFile?> Read(IDisk disk)
    {
        var (_, text) = await AtomicText.Read(disk, FileName);
        var lines = text?.Split('\n') switch
        {
            [_, _, _, ""] plain => plain[..3],
            [.. var rest, var checksum, ""] when checksum == SealedText.SealOf(string.Join('\n', rest)) =>
                rest,
            _ => [],
        };
        return lines.Select(static line => line.Split(' ')).ToList()
            is [["files", var files], ["incarnations", .. var processes], ["unsynced", .. var topics]]
            && Ids(processes) is { } incarnations && Ids(topics) is { } unsynced
                ? new(files, incarnations, unsynced)
                : null;
    }

    /// <summary>
    /// Returns the part of <see cref="IDisk.FilesId"/> that chown leaves alone, because Kubernetes changes
    /// the owner of a volume's files at each mount.
    /// </summary>
    public static async EngineTask<string> FilesOf(IDisk disk) =>
        (await disk.FilesId()).Split('-')[0].Replace(' ', '_');

    /// <summary>Release 7 has stored the id without the creation time after its plus sign.</summary>
    public bool IsOf(string files) => Files == files || Files == files.Split('+')[0];

    public async EngineTask<bool> Write(IDisk disk)
    {
        var text = $"files {Files}\nincarnations{Words(Incarnations)}\nunsynced{Words(Unsynced)}";
        return await AtomicText.Write(disk, FileName, $"{text}\n{SealedText.SealOf(text)}\n") == IoStatus.Ok;
    }

    /// <summary>Deletes the file durably. Returns false on a disk error.</summary>
    public static async EngineTask<bool> Delete(IDisk disk) =>
        (await disk.Delete(FileName)).Status is IoStatus.Ok or IoStatus.NotFound
        && (await disk.SyncDirectory("")).IsOk;

    private static string Words(List<Uuid> ids) => string.Concat(ids.Select(static id => $" {id}"));

    private static List<Uuid>? Ids(string[] words)
    {
        var ids = new List<Uuid>();
        foreach (var word in words)
        {
            if (!Uuid.TryParse(word, out var id))
            {
                return null;
            }
            ids.Add(id);
        }
        return ids;
    }
}
