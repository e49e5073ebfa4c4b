using System;
using System.Globalization;
using System.Linq;
using System.Text;
using Testbed.Foundation;

namespace Testbed.Node.Placement;

/// <summary>Builds and parses the names of partition directories.</summary>
/// <remarks>
/// <code>
///   topic-7                        a partition
///   topic-7.UUID-delete            waiting for deletion
///   topic-7.UUID-future            being copied from another log directory
///   topic-7.UUID-stray             belongs to no known partition; kept for the operator to inspect
///   topic-7.replaced...-stray      a damaged replica, kept until its new copy is in sync
///   TOPICID-7.UUID-moved           an empty file; see MoveMarkers
/// </code>
/// The topic name is shortened if the result would exceed the file name limit.
/// </remarks>
internal static class DirectoryNames
{
    private const string Deleted = "-delete";
    private const string Stray = "-stray";
    private const string Future = "-future";
    private const string Moved = "-moved";
    private const string None = "-none";
    private const string Replaced = "replaced";    // as the start of an id, so that Kafka leaves it alone
    private const int KafkaIdLength = 32;    // Kafka writes the UUID in hexadecimal digits

    public static string OfDeleted(string directory, Uuid unique) => Aside(directory, unique, Deleted);

    public static string OfStray(string directory, Uuid unique) =>
        Aside(IsFuture(directory) ? directory[..directory.LastIndexOf('.')] : directory, unique, Stray);

    public static string OfReplaced(string directory, Uuid unique)
    {
        var isId = Uuid.TryParse(Replaced + unique.ToString()[Replaced.Length..], out var marked);
        Invariant.Assert(isId);
        return OfStray(directory, marked);
    }

    /// <summary>Returns null unless <see cref="OfReplaced"/> has made the name.</summary>
    public static TopicPartition? ParseReplaced(string name) =>
        IdIn(name, Stray)?.StartsWith(Replaced, StringComparison.Ordinal) == true
        && TryParse(name[..name.LastIndexOf('.')], out var partition)
            ? partition
            : null;

    public static string OfFuture(string directory, Uuid unique) => Aside(directory, unique, Future);

    /// <summary>
    /// Returns a placeholder name, never created on disk, for a partition without a directory.
    /// </summary>
    public static string OfNone(string directory, Uuid topicId) => Aside(directory, topicId, None);

    public static string OfMoved(Uuid topicId, int index, Uuid unique) =>
        Aside($"{topicId}-{index}", unique, Moved);

    /// <summary>Returns null unless <see cref="OfMoved"/> has made the name.</summary>
    public static (Uuid TopicId, int Index)? ParseMoved(string name) =>
        IdIn(name, Moved) is not null
        && TryParse(name[..name.LastIndexOf('.')], out var replica)
        && Uuid.TryParse(replica.Topic, out var topicId)
            ? (topicId, replica.Partition)
            : null;

    public static bool IsFuture(string directory) => IdIn(directory, Future) is not null;

    public static bool IsFutureOfKafka(string directory) => IdIn(directory, Future)?.Length == KafkaIdLength;

    /// <summary>
    /// Returns the partition number of a future directory; null if the name has another format.
    /// </summary>
    public static int? IndexOfFuture(string directory) =>
        TryParse(directory[..Math.Max(0, directory.LastIndexOf('.'))], out var partition)
            ? partition.Partition
            : null;

    public static bool IsStray(string directory) => IdIn(directory, Stray) is not null;

    public static bool IsDeleted(string directory) => IdIn(directory, Deleted) is not null;

    /// <summary>Parses a name of the form topic-7.</summary>
    public static bool TryParse(string directory, out TopicPartition partition)
    {
        partition = default;
        var dash = directory.LastIndexOf('-');
        if (dash > 0 && int.TryParse(
            directory.AsSpan(dash + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var index))
        {
            partition = new TopicPartition(directory[..dash], index);
        }
        return dash > 0 && partition.ToString() == directory;
    }

    /// <summary>
    /// Returns the UUID in a name of this kind. Returns null for a name that no broker has made, such as an
    /// operator's "do-not-delete".
    /// </summary>
    private static string? IdIn(string directory, string kind)
    {
        if (!directory.EndsWith(kind, StringComparison.Ordinal) || IndexOfFuture(directory) is null)
        {
            return null;
        }
        var id = directory[(directory.LastIndexOf('.') + 1)..^kind.Length];
        return Uuid.TryParse(id, out _) || (id.Length == KafkaIdLength && id.All(char.IsAsciiHexDigit))
            ? id
            : null;
    }

    /// <summary>
    /// Adds a suffix. Only the topic name is shortened, so the partition number stays parsable.
    /// </summary>
    private static string Aside(string directory, Uuid unique, string kind)
    {
        var dash = directory.LastIndexOf('-');
        var suffix = $"{directory[dash..]}.{unique}{kind}";
        var kept = Math.Min(dash, Limits.FileNameMaxBytes - Encoding.UTF8.GetByteCount(suffix));
        return directory[..kept] + suffix;
    }
}
