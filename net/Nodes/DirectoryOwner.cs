using System;
using System.IO;
using Testbed.Foundation;
using Testbed.Node.Boot;

namespace Testbed.Net;

/// <summary>Reads which node a log directory belongs to, without starting a node.</summary>
internal static class DirectoryOwner
{
    /// <summary>
    /// Returns the node id from meta.properties, or null if the directory is new or unreadable. Starting the
    /// node reports the error for an unreadable directory.
    /// </summary>
    public static NodeId? Of(string directory) => Read(directory)?.NodeId;

    public static string? ClusterOf(string directory) => Read(directory)?.ClusterId;

    private static MetaProperties? Read(string directory)
    {
        var path = Path.Combine(directory, MetaProperties.FileName);
        try
        {
            return File.Exists(path) ? MetaProperties.TryParse(File.ReadAllText(path), out _) : null;
        }
        catch (Exception error) when (DiskFailures.IsFailure(error))
        {
            return null;
        }
    }
}
