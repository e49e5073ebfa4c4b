using System;
using System.Collections.Generic;
using System.Net.Sockets;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>The configuration of a <see cref="ShardHost"/>.</summary>
public sealed record ShardOptions
{
    public required ShardId Id { get; init; }

    /// <summary>The log directories as written in the settings, in order. Each becomes one disk.</summary>
    public IReadOnlyList<string> LogDirectories { get; init; } = [];

    public ITrace Trace { get; init; } = new RealTrace();

    /// <summary>The maximum size of the returned buffers that the pool retains for reuse.</summary>
    public long RetainedBufferBytesMax { get; init; } = 64 * 1024 * 1024;

    /// <summary>
    /// Avoids Linux-specific calls: uses Socket.Select instead of epoll, read and send instead of sendfile,
    /// and fsync instead of fdatasync. Only macOS then syncs directories. Must be true outside Linux.
    /// </summary>
    public bool Portable { get; init; } = !OperatingSystem.IsLinux();

    /// <summary>True to send and receive with Pipelines.Sockets.Unofficial, on the thread pool.</summary>
    public bool UsesPipelines { get; init; }

    /// <summary>
    /// True if the data is needed only while this process runs, as in a test. No reboot or remount can then
    /// lie between two starts, even if the system has no ids to prove that.
    /// </summary>
    internal bool IsTemporary { get; init; }

    /// <summary>Hands a listener the socket that has reserved its port, or null.</summary>
    internal Func<int, Socket?>? TakeReserved { get; init; }

    /// <summary>Creates the driver for a node's s3:// store. Null if the host has no client for S3.</summary>
    internal Func<StoreAccess, IStoreDriver>? OpenS3 { get; init; }

    /// <summary>The heap's limit, from the runtime's settings, the container or the machine.</summary>
    internal MemoryBudget Memory { get; } = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);
}
