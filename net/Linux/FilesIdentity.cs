using System.Globalization;
using System.IO;
using System.Runtime.Versioning;
using Testbed.Node.Boot;

namespace Testbed.Net;

/// <summary>
/// Computes an id for the files of a log directory. The id tells a restored older copy from the files that a
/// killed broker left. Programs cannot set ctime, so every copy of meta.properties has a different ctime. A
/// change of owner or permissions also counts as a copy. The id also covers .kept-numbers, the file in which
/// the broker keeps updating its log end offsets. Tools such as rsync skip an unchanged meta.properties but
/// replace that file.
/// </summary>
[SupportedOSPlatform("linux")]
internal static class FilesIdentity
{
    private const uint Wanted = LinuxCalls.FileInode | LinuxCalls.FileTimes;

    /// <summary>
    /// Returns whether a tool such as rsync --inplace has overwritten the file and set its mtime. The broker
    /// only ever writes to the file, which leaves ctime and mtime equal.
    /// </summary>
    public static bool IsCopiedInto(string path) =>
        LinuxFiles.StatusOf(path, Wanted) is { } file && file.Changed != file.Modified;

    /// <summary>Returns when meta.properties was created, or an empty string if that is unknown.</summary>
    public static string CreationOf(string directory) =>
        LinuxFiles.StatusOf(Path.Combine(directory, MetaProperties.FileName), Wanted)
            is { Created: { Seconds: > 0 } time }
            ? string.Create(CultureInfo.InvariantCulture, $"{time.Seconds}.{time.Nanoseconds}")
            : "";

    /// <summary>Returns the id, or an empty string if the status of the files is unavailable.</summary>
    /// <remarks>
    /// The part before the first dash also serves alone. It needs the creation time, because a copy that
    /// replaces a deleted directory often gets the same inodes.
    /// </remarks>
    public static string Of(string directory) =>
        LinuxFiles.StatusOf(Path.Combine(directory, MetaProperties.FileName), Wanted) is { } file
        && LinuxFiles.StatusOf(Path.Combine(directory, KeptNumbers.FileName), Wanted) is { } numbers
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"{file.Inode}+{file.Created.Seconds}.{file.Created.Nanoseconds}"
                    + $"-{file.Changed.Seconds}.{file.Changed.Nanoseconds}-{numbers.Inode}"
                    + $"-{numbers.Created.Seconds}.{numbers.Created.Nanoseconds}")
            : "";
}
