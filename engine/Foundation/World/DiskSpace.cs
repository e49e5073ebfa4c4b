namespace Testbed.Foundation;

/// <summary>The capacity of the file system that contains a log directory.</summary>
/// <param name="TotalBytes">The total size.</param>
/// <param name="UsableBytes">The space still available for writing.</param>
public readonly record struct DiskSpace(long TotalBytes, long UsableBytes)
{
    /// <summary>The value used when the sizes cannot be determined.</summary>
    public static DiskSpace Unknown { get; } = new(-1, -1);
}
