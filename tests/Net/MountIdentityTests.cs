using System;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Net;

/// <summary>A disk names its mount, so that no broker relies on a page cache that is gone.</summary>
public sealed class MountIdentityTests : IDisposable
{
    private readonly TemporaryFolder _directory = new();

    [Fact]
    public async Task A_mount_keeps_its_name_from_one_process_to_the_next()
    {
        var first = await MountId();
        Assert.Equal(first, await MountId());
    }

    /// <summary>Device numbers and ordinary mount ids are the same again at once.</summary>
    [FactWith(Need.Mount)]
    public async Task A_volume_that_is_mounted_again_has_another_name()
    {
        var names = new string[3];
        for (var i = 0; i < names.Length; i++)
        {
            using var volume = SmallFileSystem.Over(_directory.Path, 64);
            names[i] = await MountId();
        }
        // Before Linux 6.8 nothing is known of such a file system.
        Assert.True(names[0].Length == 0 || names.Distinct().Count() == names.Length);
    }

    /// <summary>
    /// Such a file system is known by its mount only. An overlay is too, and shows the cached files of the
    /// volume below it when it is mounted again.
    /// </summary>
    [FactWith(Need.Mount)]
    public async Task Another_mount_proves_nothing_where_the_file_system_has_no_name()
    {
        using var volume = SmallFileSystem.Over(_directory.Path, 64);
        await using var shard = new TestShard(portable: false, _directory.Path);
        Assert.False(await shard.Run(static s => s.Disks[0].EndsCacheWithMount));
    }

    /// <summary>A device that cannot be synced: fdatasync of /dev/null is refused with EINVAL.</summary>
    [Fact]
    public async Task A_failed_sync_is_remembered_and_told()
    {
        File.CreateSymbolicLink(_directory.PathOf("a.log"), "/dev/null");
        await using var shard = new TestShard(portable: false, _directory.Path);
        await shard.Work(async s =>
        {
            var disk = s.Disks[0];
            var told = new Told(s);
            disk.SyncFailed = told;
            var file = (await disk.Open("a.log", OpenMode.Existing)).File!;
            Assert.False(disk.HasFailedSync);
            Assert.False((await disk.Sync(file)).IsOk);
            Assert.True(disk.HasFailedSync);
            return await told.Done;
        });
    }

    public void Dispose() => _directory.Dispose();

    private async Task<string> MountId()
    {
        await using var shard = new TestShard(portable: false, _directory.Path);
        return await shard.Run(static s => s.Disks[0].MountId);
    }

    private sealed class Told(IShard shard) : IWork
    {
        public EngineOp<bool> Done { get; } = new(shard);

        public void Run(long token) => Done.Complete(true);
    }
}
