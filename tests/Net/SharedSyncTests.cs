using System;
using System.Collections.Generic;
using System.IO;
using System.Threading.Tasks;
using Microsoft.Win32.SafeHandles;
using Testbed.Foundation;
using Testbed.Net;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Net;

/// <summary>The sync that several files of a real log directory share.</summary>
public sealed class SharedSyncTests : IDisposable
{
    private const int FileCount = 5;

    private readonly TemporaryFolder _directory = new();

    public static TheoryData<bool> AllWorlds => Worlds.All;

    [Theory]
    [MemberData(nameof(AllWorlds))]
    public async Task Appends_go_on_during_a_sync(bool portable)
    {
        await using var shard = new TestShard(portable, _directory.Path);
        await shard.Work(async s =>
        {
            var disk = s.Disks[0];
            var files = await Create(disk);
            var synced = disk.SyncTogether(files, []);
            _ = disk.Write(files[0], 1, [new byte[1]]);
            Assert.Equal(2, files[0].Length);
            Assert.True((await synced).IsOk);
            return true;
        });
    }

    [Fact]
    public async Task A_sync_fails_if_another_program_has_deleted_a_file()
    {
        var failure = await FailureAfter(() => File.Delete(_directory.PathOf("data/3.log")));
        Assert.Contains("3.log: another program has deleted the file", failure, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_sync_fails_if_the_log_directory_has_vanished()
    {
        var failure = await FailureAfter(
            () => Directory.Move(_directory.PathOf("data"), _directory.PathOf("elsewhere")));
        Assert.Contains("its files are gone", failure, StringComparison.Ordinal);
    }

    /// <summary>No file has that descriptor, so the first syncfs fails.</summary>
    [Fact]
    public async Task A_failed_syncfs_fails_no_directory_and_no_later_one_is_trusted()
    {
        await using var shard = new TestShard(portable: false, _directory.Path);
        var disk = await shard.Run(static s => (FileDisk)s.Disks[0]);
        using var missing = new SafeFileHandle(int.MaxValue, ownsHandle: false);
        using var sound = File.OpenHandle(_directory.PathOf("sound"), FileMode.Create, FileAccess.Write);
        var sync = new FileSystemSync(shard.Host, disk);

        var patience = TimeSpan.FromMinutes(1);
        var results = (sync.TrySync(missing, patience), sync.TrySync(sound, patience));
        sync.Stop();

        Assert.Equal((false, false), results);
        Assert.False(disk.HasFailedSync);
    }

    [Fact]
    public async Task The_next_process_finds_the_synced_end_beside_the_log_end()
    {
        await using (var first = new TestShard(portable: false, _directory.Path))
        {
            await first.Run(static s =>
            {
                s.Disks[0].Keep("orders-0").Set(9, synced: 7);
                return true;
            });
        }
        await using var second = new TestShard(portable: false, _directory.Path);
        var kept = await second.Run(static s => s.Disks[0].Keep("orders-0"));
        Assert.Equal((9, 7), (kept.Before, kept.SyncedBefore));
    }

    public void Dispose() => _directory.Dispose();

    private static async EngineTask<List<IFile>> Create(IDisk disk)
    {
        var files = new List<IFile>();
        for (var i = 0; i < FileCount; i++)
        {
            files.Add((await disk.Open($"{i}.log", OpenMode.CreateEmpty)).File!);
            Assert.True((await disk.Write(files[^1], 0, [new byte[1]])).IsOk);
        }
        return files;
    }

    private async Task<string> FailureAfter(Action harm)
    {
        var root = Directory.CreateDirectory(_directory.PathOf("data")).FullName;
        using var locked = DirectoryLock.Acquire(root).Lock!;
        await using var shard = new TestShard(portable: false, root);
        return await shard.Work(async s =>
        {
            var disk = s.Disks[0];
            await disk.List("");    // as a starting node does
            var files = await Create(disk);
            Assert.True((await disk.SyncTogether(files, [])).IsOk);
            harm();
            Assert.Equal(IoStatus.Failed, (await disk.SyncTogether(files, [])).Status);
            Assert.False(disk.HasFailedSync);    // no remount is needed
            return ((FileDisk)disk).LastFailure!;
        });
    }
}
