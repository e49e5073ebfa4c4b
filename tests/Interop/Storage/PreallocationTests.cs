using System.IO;
using System.Text;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>preallocate=true: space is set aside for the segment that is written to, no other.</summary>
public sealed class PreallocationTests
{
    private const int DiskMib = 16;
    private const int SegmentMib = 6;
    private const int SegmentCount = 5;

    /// <summary>As with Kafka, whose segment is a sparse file then.</summary>
    [TheoryWith(Need.Mount | Need.Kcat)]
    [InlineData(1)]
    [LongData(DiskMib - 1)]
    [LongData(DiskMib + 1)]
    [LongData(1024)]
    public async Task A_segment_that_does_not_fit_is_written_without_space_set_aside(int segmentMib)
    {
        using var folder = new TemporaryFolder();
        using var disk = SmallFileSystem.Over(folder.Path, DiskMib << 10);
        await using var broker = await BrokerProcess.Start($"log.dirs={folder.Path}");
        var settings = new[] { "preallocate=true", $"segment.bytes={segmentMib << 20}" };
        await Topics.Create(broker, "first", 3, settings);
        await Topics.Create(broker, "second", 3, settings);
        foreach (var topic in new[] { "first", "second" })
        {
            foreach (var partition in new[] { "0", "1", "2" })
            {
                var command = Clients.KcatCommand(broker, "-P", "-t", topic, "-p", partition);
                (await ClientProgram.Run(command, "stored\n"u8.ToArray())).Succeeded(broker);
            }
        }
    }

    [TheoryWith(Need.Mount | Need.Kcat)]
    [InlineData("replicated")]
    [InlineData("fsync")]
    public async Task Space_that_a_segment_does_not_need_is_given_back_when_it_ends(string durability)
    {
        using var folder = new TemporaryFolder();
        using var disk = SmallFileSystem.Over(folder.Path, DiskMib << 10);
        await using var broker = await BrokerProcess.Start(
            $"log.dirs={folder.Path}", "log.dir.reserve.bytes=0");
        await Topics.Create(
            broker,
            "spacious",
            1,
            "preallocate=true",
            $"segment.bytes={SegmentMib << 20}",
            "segment.ms=1",
            $"durability={durability}");
        for (var i = 0; i < SegmentCount; i++)
        {
            var command = Clients.KcatCommand(broker, "-P", "-t", "spacious", "-p", "0");
            (await ClientProgram.Run(command, Encoding.UTF8.GetBytes($"{i}\n"))).Succeeded(broker);
            Assert.InRange(UsedMib(), SegmentMib, SegmentMib + 1);
        }

        var partition = new DirectoryInfo(folder.PathOf("spacious-0"));
        Assert.Equal(SegmentCount, partition.GetFiles("*.log").Length);
        await broker.Stop();
        Assert.Equal(0, UsedMib());

        int UsedMib()
        {
            var drive = new DriveInfo(folder.Path);
            return (int)((drive.TotalSize - drive.TotalFreeSpace) >> 20);
        }
    }
}
