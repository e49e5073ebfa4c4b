using System;
using System.Globalization;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Maintenance.Backups;

/// <summary>The names of the objects in a store of backups.</summary>
/// <remarks>
/// <code>
///   leases/RUN                 shows that a run is alive
///   catalogs/RUN-COUNT         the newest one lists the backups
///   manifests/RUN-COUNT-ID     one backup
///   progress/RUN-COUNT         the manifest of a backup that is not finished
///   packs/RUN-COUNT            records, or a snapshot of the metadata
/// </code>
/// RUN is a rising number and a random one, so the ordinal order of the keys is that of the runs.
/// Release 7 has written backups/ID.manifest, with its objects in topics/, metadata/ and unfinished/.
/// </remarks>
internal static class BackupKeys
{
    public const string Leases = "leases/";
    public const string Catalogs = "catalogs/";
    public const string Manifests = "manifests/";
    public const string Progress = "progress/";
    public const string Packs = "packs/";

    /// <summary>Release 7 takes this for its newest backup, cannot read it, and so deletes nothing.</summary>
    public const string Guard = "backups/later-release-so-upgrade-this-program.manifest";

    private const int NumberLength = 10;
    private const int RunLength = NumberLength + 1 + 16;

    public static string Run(long number, ulong chance) => $"{number:D10}-{chance:x16}";

    /// <summary>Returns the run that has written an object, or null if the key has no run.</summary>
    public static string? RunOf(string key) =>
        key.Split('/') is [var folder, { Length: >= RunLength } name]
        && $"{folder}/" is Leases or Catalogs or Manifests or Progress or Packs
        && name[..NumberLength].All(char.IsAsciiDigit) && name[NumberLength] == '-'
            ? name[..RunLength]
            : null;

    /// <summary>Returns 0 without a key.</summary>
    public static long NumberOf(string? key) =>
        key is null ? 0 : long.Parse(RunOf(key).AsSpan(0, NumberLength), CultureInfo.InvariantCulture);

    /// <summary>Returns the id of a manifest's backup.</summary>
    public static string IdOf(string key) => IsFormerManifest(key)
        ? key["backups/".Length..^".manifest".Length]
        : key[(key.LastIndexOf('-') + 1)..];

    public static bool IsIn(string key, string folder) =>
        key.StartsWith(folder, StringComparison.Ordinal) && RunOf(key) is not null;

    public static bool IsFormerManifest(string key) =>
        key.Split('/') is ["backups", var name] && name.EndsWith("Z.manifest", StringComparison.Ordinal);

    /// <summary>Whether release 7 has written the object. The store may have foreign files too.</summary>
    public static bool IsFormerObject(string key) => key.Split('/', '.') switch
    {
        ["topics", var topic, _, var name, "log"] => Uuid.TryParse(topic, out _) && HasParts(name, 3),
        ["metadata", var name, "checkpoint"] => HasParts(name, 2),
        ["unfinished", "latest", "manifest"] => true,
        _ => false,
    };

    private static bool HasParts(string name, int count) =>
        name.Split('-') is [.., { Length: 8 }] parts && parts.Length == count;
}
