using Testbed.Foundation;

namespace Testbed.Sim.Recording;

/// <summary>The event names of disk operations in the HTML timeline of a simulated run.</summary>
internal static class DiskEventNames
{
    public static string Of(DiskRequestKind kind) => kind switch
    {
        DiskRequestKind.Open => "disk-open",
        DiskRequestKind.Write => "disk-write",
        DiskRequestKind.Read => "disk-read",
        DiskRequestKind.Sync => "disk-sync",
        DiskRequestKind.Truncate => "disk-truncate",
        DiskRequestKind.Rename => "disk-rename",
        DiskRequestKind.Delete => "disk-delete",
        DiskRequestKind.CreateDirectory => "disk-create-directory",
        DiskRequestKind.SyncDirectory => "disk-sync-directory",
        DiskRequestKind.List => "disk-list",
        DiskRequestKind.ReadForSending => "disk-read-for-sending",
        _ => throw new InvariantException($"no such disk operation: {kind}"),
    };
}
