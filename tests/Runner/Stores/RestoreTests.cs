using System;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Operations;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner;

/// <summary>`testbed restore`, from the folder of one broker into another broker.</summary>
public sealed class RestoreTests : IAsyncLifetime, IDisposable
{
    private const int SegmentCount = 3;
    private const int SegmentRecords = 4;

    private readonly TemporaryFolder _folder = new();
    private readonly OwnBroker _source;
    private readonly OwnBroker _target = new(["log.message.timestamp.type=LogAppendTime"]);

    public RestoreTests() =>
        _source = new([$"remote.log.storage.url={Url}", "remote.log.manager.task.interval.ms=20"]);

    private string Url => $"file://{_folder.PathOf("tiers")}";

    private string Restore => $"restore --from {Url} --topic t";

    private string[] Segments =>
        [.. Directory.GetFiles(_folder.Path, "*.log", SearchOption.AllDirectories).Order()];

    public async Task InitializeAsync()
    {
        await Task.WhenAll(_source.InitializeAsync(), _target.InitializeAsync());
        await Succeed(
            _source,
            "topics --create --topic t --partitions 2 --config remote.storage.enable=true --config "
            + "local.retention.ms=0 --config retention.ms=9000000000000 --config max.message.bytes=5000");
        for (var segment = 0; segment < SegmentCount; segment++)
        {
            var lines = Enumerable.Range(segment * SegmentRecords, SegmentRecords).Select(static it =>
                $$"""{"partition":0,"key":"k{{it}}","value":"v","timestamp":{{it}},"headers":{"h":"1"} }""");
            await Succeed(_source, "produce --topic t --json", string.Join('\n', lines));
            await Deadline.Until(
                () => Succeed(_source, "offsets --topic t --time earliest-local"),
                run => run.Lines[0] == $"t:0:{(segment + 1) * SegmentRecords}");
        }
    }

    [Fact]
    public async Task A_topic_gets_its_records_its_start_and_its_configs_but_no_limit_of_retention()
    {
        await File.WriteAllTextAsync(
            _folder.PathOf("cut.json"), """{"partitions":[{"topic":"t","partition":0,"offset":5}]}""");
        await Succeed(_source, $"delete-records --offset-json-file {_folder.PathOf("cut.json")}");

        var run = await Succeed(_target, $"{Restore} --config segment.ms=7777");

        Assert.Contains("t is not tiered", run.Error);
        Assert.Equal(await Records(_source), await Records(_target));
        Assert.Equal("t:0:5\nt:1:0\n", (await Succeed(_target, "offsets --topic t --time earliest")).Text);
        var configs = (await Succeed(_target, "configs --describe --topic t")).Lines.Skip(1);
        Assert.Equal(
            "cleanup.policy=delete max.message.bytes=5000 retention.bytes=-1 retention.ms=-1 segment.ms=7777",
            string.Join(' ', configs.Select(static it => it.Trim().Split(' ')[0]).Order()));
    }

    [Fact]
    public async Task A_topic_is_never_restored_over_another_and_a_copy_is_tiered_again()
    {
        var refused = await Run(_source, Restore);
        var copied = await Succeed(_source, $"{Restore} --to-topic u");

        Assert.Contains("topic 't' exists", refused.Error);
        Assert.Equal("", copied.Error);
        await Deadline.Until(
            () => Succeed(_source, "offsets --topic u --time latest-tiered"), it => it.Lines is ["u:0:11"]);
        var listed = JsonElement.Parse((await Succeed(_source, $"restore --from {Url} --list --json")).Text);
        Assert.Equal(["t", "u"], listed.EnumerateArray().Select(it => $"{it.GetProperty("topic")}").Order());
    }

    [Fact]
    public async Task A_repeated_restore_says_that_the_first_is_complete()
    {
        await Succeed(_target, Restore);

        Assert.Contains("that restore is complete", (await Run(_target, Restore)).Error);
    }

    [Fact]
    public async Task A_restore_stops_at_damage_and_continues_after_the_repair()
    {
        var whole = await Damage();
        var stopped = await Run(_target, Restore);
        await File.WriteAllBytesAsync(Segments[1], whole);

        var continued = await Succeed(_target, Restore);

        Assert.Equal(ExitCode.Failed, stopped.ExitCode);
        Assert.Contains("is damaged. Repair it, or add --skip-damaged", stopped.Error);
        Assert.Contains("Continuing", continued.Error);
        Assert.Equal(await Records(_source), await Records(_target));
    }

    [Fact]
    public async Task A_restore_continues_in_a_cluster_that_uploads_to_the_same_store()
    {
        var (path, whole) = (Segments[1], await Damage());
        var successor = new OwnBroker([$"remote.log.storage.url={Url}"]);
        try
        {
            await successor.InitializeAsync();
            Assert.Equal(ExitCode.Failed, (await Run(successor, Restore)).ExitCode);
            await Deadline.Until(
                () => Succeed(successor, $"restore --from {Url} --list --json"),
                static run => JsonElement.Parse(run.Text).GetArrayLength() == 2);
            await File.WriteAllBytesAsync(path, whole);

            Assert.Contains("Continuing", (await Succeed(successor, Restore)).Error);

            Assert.Equal(await Records(_source), await Records(successor));
        }
        finally
        {
            await successor.DisposeAsync();
        }
    }

    [Fact]
    public async Task The_console_consumer_stops_at_a_damaged_object()
    {
        await Damage();

        var run = await Run(_source, "consume --topic t --from-beginning --exit-at-end");

        Assert.Equal((ExitCode.Failed, SegmentRecords), (run.ExitCode, run.Lines.Length));
        Assert.Contains("CORRUPT_MESSAGE", run.Error);
    }

    [Fact]
    public async Task Damaged_records_are_left_out_on_request()
    {
        var all = await Records(_source);
        await Damage();

        var run = await Succeed(_target, $"{Restore} --skip-damaged");

        Assert.Contains("t-0 lacks the offsets 4 to 7", run.Error);
        Assert.Equal(all[..4].Concat(all[8..]), await Records(_target));
    }

    [Fact]
    public async Task A_record_of_another_producer_ends_the_restore()
    {
        var whole = await Damage();
        await Run(_target, Restore);
        await File.WriteAllBytesAsync(Segments[1], whole);
        await Succeed(_target, "produce --topic t --json", """{"partition":0,"value":"foreign"}""");

        var run = await Run(_target, Restore);

        Assert.Equal(ExitCode.Failed, run.ExitCode);
        Assert.Contains("offset 4 of t-0 differs from the store", run.Error);
    }

    [Fact]
    public async Task Records_of_another_producer_beyond_the_stored_ones_end_the_restore()
    {
        var whole = await Damage();
        await Run(_target, Restore);
        await File.WriteAllBytesAsync(Segments[1], whole);
        var foreign =
            Enumerable.Repeat("""{"partition":0,"value":"foreign"}""", SegmentCount * SegmentRecords);
        await Succeed(_target, "produce --topic t --json", string.Join('\n', foreign));
        await Succeed(_target, "produce --topic t --json", foreign.First());

        Assert.Contains("of t-0 differs from the store", (await Run(_target, Restore)).Error);
    }

    [Fact]
    public async Task Topics_of_two_clusters_are_told_apart_by_their_folders()
    {
        var cluster = Directory.GetDirectories(_folder.PathOf("tiers")).Single();
        Directory.CreateDirectory(_folder.PathOf("tiers/other"));
        foreach (var file in Directory.GetFiles(cluster, "*.manifest", SearchOption.AllDirectories))
        {
            var copy = _folder.PathOf("tiers/other" + file[cluster.Length..]);
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
        var topic = Directory.GetDirectories(Path.Combine(cluster, "topics")).Single();

        var refused = await Run(_target, Restore);
        await Succeed(_target, $"{Restore} --folder {Path.GetRelativePath(_folder.PathOf("tiers"), topic)}");

        Assert.Contains("several topics 't'. Choose one with --folder", refused.Error);
        Assert.Equal(await Records(_source), await Records(_target));
    }

    [Fact]
    public async Task The_list_marks_the_folder_of_a_clone()
    {
        var decision = JsonElement.Parse((await Succeed(_source, "store continue --as copy --json")).Text);

        var listed = await Deadline.Until(
            () => Succeed(_source, $"restore --from {Url} --list"),
            static run => run.Lines.Count(static line => line.Contains("/topics/")) == 2);

        var marked = Assert.Single(listed.Lines, static line => line.Contains("(of a clone)"));
        Assert.Contains($"{decision.GetProperty("folder")}", marked);
    }

    public async Task DisposeAsync()
    {
        await _source.DisposeAsync();
        await _target.DisposeAsync();
    }

    public void Dispose() => _folder.Dispose();

    private static Task<Invocation> Run(OwnBroker broker, string line, string input = "") =>
        Invocation.RunWith(
            Encoding.UTF8.GetBytes(input), [.. line.Split(' '), "--bootstrap-server", broker.Address]);

    private static async Task<Invocation> Succeed(OwnBroker broker, string line, string input = "")
    {
        var run = await Run(broker, line, input);
        Assert.True(run.ExitCode == ExitCode.Ok, $"{line}: {run}");
        return run;
    }

    private static async Task<string[]> Records(OwnBroker broker) =>
        (await Succeed(broker, "consume --topic t --from-beginning --exit-at-end --json")).Lines;

    /// <summary>Changes one bit of the second segment. Returns its earlier bytes.</summary>
    private async Task<byte[]> Damage()
    {
        Assert.Equal(SegmentCount, Segments.Length);
        var whole = await File.ReadAllBytesAsync(Segments[1]);
        await File.WriteAllBytesAsync(Segments[1], [.. whole[..^1], (byte)(whole[^1] ^ 1)]);
        return whole;
    }
}
