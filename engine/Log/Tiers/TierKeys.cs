using System;
using System.Globalization;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// The keys of one partition's objects. A stamp is a leader epoch and a number, each with ten digits.
/// <code>
/// manifests/STAMP.claim         a leader has taken over; its number is 0
/// manifests/STAMP.manifest      see ManifestText
/// segments/STAMP/BASE.log       record batches, as in Kafka's segment files
/// segments/STAMP/BASE.blocks    see BlockIndex
/// </code>
/// </summary>
/// <param name="Folder">The partition's folder, which ends with '/'.</param>
internal sealed record TierKeys(string Folder)
{
    private const string ManifestSuffix = ".manifest";
    private const int Digits = 10;
    private const int StampLength = (2 * Digits) + 1;

    public string Manifests { get; } = Folder + "manifests/";

    public string Segments { get; } = Folder + "segments/";

    public static bool IsManifest(string key) => key.EndsWith(ManifestSuffix, StringComparison.Ordinal);

    /// <summary>Returns the stamp that follows the folder in a key, or null for a foreign key.</summary>
    public static TierStamp? StampOf(string key, string folder)
    {
        if (!key.StartsWith(folder, StringComparison.Ordinal) || key.Length <= folder.Length + StampLength)
        {
            return null;
        }
        var text = key.AsSpan(folder.Length, StampLength);
        return text[Digits] == '-'
            && int.TryParse(text[..Digits], NumberStyles.None, CultureInfo.InvariantCulture, out var epoch)
            && int.TryParse(text[^Digits..], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? new TierStamp(new LeaderEpoch(epoch), number)
            : null;
    }

    public string Claim(LeaderEpoch epoch) => $"{Manifests}{Text(new(epoch, 0))}.claim";

    public string Manifest(TierStamp stamp) => $"{Manifests}{Text(stamp)}{ManifestSuffix}";

    public string Batches(TierStamp id, Offset baseOffset) =>
        $"{Segments}{Text(id)}/{LogFileNames.Segment(baseOffset)}";

    public string Index(TierStamp id, Offset baseOffset) =>
        $"{Segments}{Text(id)}/{LogFileNames.OfSegment(baseOffset, ".blocks")}";

    private static string Text(TierStamp stamp) =>
        stamp.Epoch.Value.ToString("D10", CultureInfo.InvariantCulture) + "-"
        + stamp.Number.ToString("D10", CultureInfo.InvariantCulture);
}
