using System;
using System.Diagnostics;
using System.IO;
using System.Text.RegularExpressions;
using System.Threading.Tasks;
using Testbed.Node.Metadata;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Net;

/// <summary>
/// A disk names its files, so that no broker takes an older copy of its log directory for what it left there.
/// </summary>
public sealed class FilesIdentityTests : IDisposable
{
    private readonly TemporaryFolder _directory = new();
    private readonly string _data;

    public FilesIdentityTests()
    {
        _data = _directory.PathOf("data");
        Directory.CreateDirectory(_data);
        File.WriteAllText(Path.Combine(_data, "meta.properties"), "version=1\n");
        File.WriteAllText(Path.Combine(_data, "0.log"), "old");
    }

    [Fact]
    public async Task Files_that_are_written_keep_their_name()
    {
        var before = await FilesId();
        Assert.NotEmpty(before);
        File.AppendAllText(Path.Combine(_data, "0.log"), "new");
        File.WriteAllText(Path.Combine(_data, "1.log"), "new");
        Assert.Equal(before, await FilesId());
    }

    [Theory]
    [InlineData("mv data copy && cp -a copy data")]
    [InlineData("mv data copy && cp -r copy data")]
    [InlineData("cp -a data copy && rm -r data && mv copy data")]
    [InlineData("cp -a data copy && cp -a copy/. data")]
    [InlineData("cp -r data copy && cp -r copy/. data")]
    [InlineData("tar cf copy.tar data && rm -r data && tar xf copy.tar")]
    [InlineData("tar cf copy.tar data && tar xf copy.tar")]
    public async Task A_copy_has_another_name(string command)
    {
        await Task.Delay(20);    // the kernel's clock for files advances every few milliseconds
        var before = await FilesId();
        await Run(command);
        Assert.NotEqual(before, await FilesId());
    }

    /// <summary>On ext4 the copy gets the inodes of the deleted files.</summary>
    [Fact]
    public async Task A_copy_in_place_of_deleted_files_does_not_look_like_a_power_cut()
    {
        await Task.Delay(20);
        var before = await FilesId();
        await Run("tar cf copy.tar data && rm -r data && tar xf copy.tar");
        Assert.NotEqual(before.Split('-')[0], (await FilesId()).Split('-')[0]);
    }

    /// <summary>As rsync does, which leaves alone what seems to be the same.</summary>
    [Fact]
    public async Task Replaced_numbers_change_the_name()
    {
        var before = await FilesId();
        await Run("cp -a data/.kept-numbers data/.new && mv data/.new data/.kept-numbers");
        Assert.NotEqual(before, await FilesId());
    }

    /// <summary>As rsync does with --inplace, which copies contents and times.</summary>
    [Fact]
    public async Task Numbers_that_are_written_over_change_the_name()
    {
        var before = await FilesId();
        await Run("cp -p data/.kept-numbers old && cat old > data/.kept-numbers && sleep 0.02 "
            + "&& touch -r old data/.kept-numbers");
        Assert.NotEqual(before, await FilesId());
    }

    [Theory]
    [InlineData("chmod -R go-rwx data", true)]
    [InlineData("tar cf copy.tar data && rm -r data && tar xf copy.tar", false)]
    public async Task Only_new_files_change_the_id_of_their_creation(string command, bool isSame)
    {
        await Task.Delay(20);
        var before = await CreationId();
        await Run(command);
        Assert.Equal(isSame, before == await CreationId());
    }

    [Fact]
    public async Task The_files_of_a_killed_broker_of_release_7_are_no_copy()
    {
        var id = Regex.Replace(await FilesId(), @"\+[0-9.]+", "", RegexOptions.NonBacktracking);
        await File.WriteAllTextAsync(Path.Combine(_data, IncarnationFile.FileName), $"7 boot mount {id}");
        await using var shard = new TestShard(portable: false, _data);

        Assert.Equal((7, false), await shard.Work(static s => IncarnationFile.Read(s.Disks[0])));
    }

    public void Dispose() => _directory.Dispose();

    private async Task Run(string command)
    {
        var start = new ProcessStartInfo("/bin/sh", ["-c", command]) { WorkingDirectory = _directory.Path };
        Assert.Equal(0, (await ProcessRun.Of(start)).ExitCode);
    }

    private async Task<string> CreationId()
    {
        await using var shard = new TestShard(portable: false, _data);
        return await shard.Work(static async s => await s.Disks[0].CreationId());
    }

    private async Task<string> FilesId()
    {
        await using var shard = new TestShard(portable: false, _data);
        return await shard.Work(static async s => await s.Disks[0].FilesId());
    }
}
