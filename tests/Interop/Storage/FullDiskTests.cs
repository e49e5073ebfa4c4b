using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Interop;

/// <summary>A log directory lies on a disk that fills up.</summary>
public sealed class FullDiskTests(ITestOutputHelper output)
{
    private const string StorageError = "56";    // KAFKA_STORAGE_ERROR
    private const string Topic = "filling";
    private const int PartitionCount = 16;
    private const int DiskMib = 8;
    private const int BallastMib = 5;
    private const int KeptRecords = 60;
    private const int RecordBytes = 50_000;
    private const int RefusedWithinMs = 5_000;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    [TheoryWith(Need.Mount | Need.ConfluentPython | Need.Kcat)]
    [InlineData("replicated")]
    [InlineData("fsync")]
    public async Task A_full_disk_refuses_at_once_and_keeps_what_it_had(string durability)
    {
        using var folder = new TemporaryFolder();
        var (large, small) = (folder.PathOf("large"), folder.PathOf("small"));
        Directory.CreateDirectory(small);
        using var disk = SmallFileSystem.Over(small, DiskMib << 10);
        var ballast = Path.Combine(small, "ballast");
        await File.WriteAllBytesAsync(ballast, new byte[BallastMib << 20]);
        await using var broker = await BrokerProcess.Start($"log.dirs={large},{small}");
        await Topics.Create(broker, Topic, PartitionCount, $"durability={durability}");

        var (full, other) = (PartitionIn(small), PartitionIn(large));
        var lines = await Write(broker, full, 500);
        var refusal = lines[^1].Split(' ');
        output.WriteLine($"{lines.Count - 1} acknowledged, then {lines[^1]} ms");
        Assert.Equal(["error", StorageError], refusal[..2]);
        Assert.InRange(int.Parse(refusal[2], CultureInfo.InvariantCulture), 0, RefusedWithinMs);
        Assert.NotEqual(1, lines.Count);
        Assert.Equal(["error", StorageError], (await Write(broker, full, 1))[^1].Split(' ')[..2]);

        Assert.Equal("done", (await Write(broker, other, 20))[^1]);
        Assert.Contains($"log directory {small} is full", broker.Log);

        File.Delete(ballast);
        Assert.True(await broker.Says("takes records again", Limit), broker.Log);
        var read = await Read(broker, full);
        Assert.All(lines.SkipLast(1), line => Assert.Contains(line, read));
        Assert.Equal("done", (await Write(broker, full, 20))[^1]);
        Assert.Equal(20, (await Read(broker, other)).Count);
        await broker.Stop();
        await LogVerification.Passes(small, 1);

        int PartitionIn(string directory) => Enumerable.Range(0, PartitionCount)
            .First(index => Directory.Exists(Path.Combine(directory, $"{Topic}-{index}")));
    }

    [TheoryWith(Need.Mount | Need.ConfluentPython | Need.Kcat)]
    [InlineData(false)]
    [LongData(true)]
    public async Task The_only_disk_takes_writes_again_after_a_lower_retention(bool isFilledByAnother)
    {
        using var folder = new TemporaryFolder();
        using var disk = SmallFileSystem.Over(folder.Path, 2 * DiskMib << 10);
        await using var broker = await BrokerProcess.Start($"log.dirs={folder.PathOf("data")}");
        await Topics.Create(broker, Topic, 1);
        var lines = await Write(broker, 0, 500);
        Assert.StartsWith($"error {StorageError}", lines[^1]);
        if (isFilledByAnother)
        {
            await broker.Kill();
            await using (var other = new FileStream(folder.PathOf("other"), FileMode.Create))
            {
                await other.WriteAsync(new byte[new DriveInfo(folder.Path).AvailableFreeSpace]);
            }
            await broker.Restart();
        }

        Assert.Equal(lines.SkipLast(1).ToHashSet(), await Read(broker, 0));
        Assert.Contains("is full, and refuses records.", (await Run("health")).Text);
        var retention = $"retention.bytes={KeptRecords * RecordBytes}";
        (await Run("configs", "--alter", "--topic", Topic, "--add-config", retention)).Succeeded();

        Assert.True(await broker.Says("takes records again", Limit), broker.Log);
        Assert.Equal("done", (await Write(broker, 0, 20))[^1]);
        Assert.Superset(lines.SkipLast(1).TakeLast(KeptRecords).ToHashSet(), await Read(broker, 0));

        Task<ClientRun> Run(params string[] words) =>
            ClientProgram.Run(TestbedProgram.Run([.. words, "--bootstrap-server", broker.Bootstrap]));
    }

    private static async Task<IReadOnlyList<string>> Write(BrokerProcess broker, int partition, int count) =>
        (await ClientProgram.Run(Clients.PythonCommand(
            Clients.ConfluentPython,
            "write_until_error.py",
            broker,
            Topic,
            $"{partition}",
            $"{RecordBytes}",
            $"{count}"))).Succeeded(broker).Lines;

    /// <summary>Offset and number of every record of a partition.</summary>
    private static async Task<HashSet<string>> Read(BrokerProcess broker, int partition)
    {
        var run = await ClientProgram.Run(Clients.KcatCommand(
            broker, "-C", "-t", Topic, "-p", $"{partition}", "-o", "beginning", "-e", "-q", "-f", "%o %s\n"));
        return run.Succeeded(broker).Lines
            .Select(static line => string.Join(' ', line.Split(' ', StringSplitOptions.None)[..2]))
            .ToHashSet();
    }
}
