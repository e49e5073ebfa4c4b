using System.IO;
using System.Linq;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Operations;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner;

/// <summary>Groups of our own broker: reading as a member, and what `testbed groups` makes of them.</summary>
public sealed class GroupsTests(OwnBroker broker) : IClassFixture<OwnBroker>
{
    [Fact]
    public async Task A_group_goes_on_behind_the_last_record_that_was_printed()
    {
        await Produce("on", "a\nb\nc\nd\n");
        var first = await Run("consume --topic on --group on --from-beginning --max-messages 3");
        Assert.Equal(["a", "b", "c"], first.Lines);
        Assert.Equal("3 records consumed\n", first.Error);
        Assert.Equal(["d"], (await Run("consume --topic on --group on --max-messages 1")).Lines);

        var described = await Run("groups --describe --group on");
        Assert.Equal("\nConsumer group 'on' has no active members.\n", described.Error);
        Assert.StartsWith("GROUP           TOPIC           PARTITION  CURRENT-OFFSET", described.Lines[0]);
        Assert.Matches("^on +on +0 +4 +4 +0 +- +- +-$", described.Lines[1]);
    }

    /// <summary>
    /// One that was empty when the group came to it, and one that was never got to before the end.
    /// </summary>
    [Fact]
    public async Task What_a_partition_gets_while_nobody_reads_is_read_by_the_next_member()
    {
        await Run("topics --create --topic later --partitions 3");
        await Run("consume --topic later --group later --timeout-ms 4000");
        await Invocation.RunWith(
            "1:a\n2:b\n3:c\n4:d\n5:e\n6:f\n"u8.ToArray(),
            Words("produce --topic later --property parse.key=true --property key.separator=:"));

        var first = await Run("consume --topic later --group later --max-messages 1");
        var others = await Run("consume --topic later --group later --max-messages 5 --timeout-ms 9000");
        Assert.Equal(["a", "b", "c", "d", "e", "f"], first.Lines.Concat(others.Lines).Order());
    }

    [Fact]
    public async Task A_group_begins_where_it_is_told_to()
    {
        await Produce("begin", "a\n");
        const string Consume = "consume --topic begin --group";
        const string Reset = "--consumer-property auto.offset.reset=";
        Assert.Equal(["a"], (await Run($"{Consume} hour {Reset}by_duration:PT1H --max-messages 1")).Lines);
        Assert.Empty((await Run($"{Consume} now {Reset}by_duration:PT0S --timeout-ms 3000")).Lines);
        var refused = await Run($"{Consume} none {Reset}none");
        Assert.Equal(ExitCode.Failed, refused.ExitCode);
        Assert.Contains("group 'none' has no valid committed offset for partition 0", refused.Error);
    }

    [Fact]
    public async Task Offsets_are_set_only_when_it_is_asked_for_and_nobody_reads()
    {
        await Produce("set", "a\nb\nc\n");
        await Run("consume --topic set --group set --from-beginning --max-messages 3");
        var planned = await Run("groups reset-offsets --group set --topic set:0 --shift-by -2");
        Assert.Matches("^set +set +0 +1$", planned.Lines[1]);
        Assert.Equal("Nothing has been changed: --execute sets these offsets.\n", planned.Error);
        Assert.Equal(["set,0,3"], (await Run("groups --reset-offsets --group set --all-topics --to-current "
            + "--export --dry-run")).Lines);

        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, "\"set\",\"set\",0,2\nother,set,0,1\n");
        var done = await Run($"groups --reset-offsets --group set --from-file {file} --execute --json");
        File.Delete(file);
        var json = JsonElement.Parse(done.Text)[0];
        Assert.True(json.GetProperty("executed").GetBoolean());
        Assert.Equal(2, json.GetProperty("offsets")[0].GetProperty("offset").GetInt64());

        using var stop = new CancellationTokenSource();
        var reading = Invocation.RunWith(Stream.Null, stop.Token, Words("consume --topic set --group set"));
        await HasReader("set");
        var refused = await Run("groups --reset-offsets --group set --topic set --to-earliest --execute");
        Assert.Equal((ExitCode.Failed, ""), (refused.ExitCode, refused.Text));
        Assert.Contains("group 'set' is inactive, but the current state is Stable", refused.Error);
        Assert.Contains("the group has active members", (await Run("groups --delete --group set")).Error);
        await stop.CancelAsync();
        Assert.Equal(["c"], (await reading).Lines);
        Assert.Equal(
            "Deletion of requested consumer groups ('set') was successful.\n",
            (await Run("groups --delete --group set")).Text);
        Assert.Contains(
            "group 'set' does not exist. To list the groups: testbed groups --list",
            (await Run("groups --describe --group set")).Error);
    }

    [Fact]
    public async Task Offsets_that_were_exported_can_be_set_again_whatever_the_groups_are_called()
    {
        await Produce("exported", "a\nb\n");
        const string Groups = "groups --reset-offsets --group one,\"two\" --group three";
        var exported = await Run($"{Groups} --topic exported --to-latest --execute --export");
        Assert.Equal(["\"one,\"\"two\"\"\",exported,0,2", "three,exported,0,2"], exported.Lines);

        var file = Path.GetTempFileName();
        await File.WriteAllLinesAsync(file, exported.Lines);
        Assert.Equal(exported.Lines, (await Run($"{Groups} --from-file {file} --export")).Lines);
        await File.WriteAllTextAsync(file, "exported,4294967296,5\n");
        Assert.Contains("line 1 does not have the", (await Run($"{Groups} --from-file {file}")).Error);
        await File.WriteAllTextAsync(file, "\n\"exported,0,5\n");
        Assert.Contains("quotes in line 2 do not match", (await Run($"{Groups} --from-file {file}")).Error);
        File.Delete(file);
    }

    /// <summary>
    /// The consumer can no longer commit the last record that it printed from the old topic.
    /// </summary>
    [Fact]
    public async Task A_topic_that_is_made_anew_is_read_from_its_beginning()
    {
        await Produce("anew", "a\nb\n");
        using var stop = new CancellationTokenSource();
        var reading = Invocation.RunWith(Stream.Null, stop.Token, Words("consume --topic anew --group anew "
            + "--from-beginning --consumer-property heartbeat.interval.ms=1500"));
        await Prints("groups --describe --group anew", " 2 +2 +0 ");    // offset, log end and lag
        await Produce("anew", "c\n");
        await Run("topics --delete --topic anew");
        await Prints("groups --describe --group anew --members", " 0 *$");    // no partition is assigned
        await Produce("anew", "d\ne\nf\ng\nh\n");
        await Prints("groups --describe --group anew", " 5 +5 +0 ");
        await stop.CancelAsync();

        Assert.Equal(["d", "e", "f", "g", "h"], (await reading).Lines[^5..]);
    }

    [Fact]
    public async Task Every_offset_that_cannot_be_deleted_is_named_and_the_others_are_gone()
    {
        await Produce("left", "a\n");
        await Produce("read", "a\n");
        await Run("groups --reset-offsets --group part --topic left --topic read --to-latest --execute");
        using var stop = new CancellationTokenSource();
        var reading = Invocation.RunWith(Stream.Null, stop.Token, Words("consume --topic read --group part"));
        await HasReader("part");
        var run = await Run("groups --delete-offsets --group part --topic left --topic read");
        await stop.CancelAsync();
        await reading;
        Assert.Equal((ExitCode.Failed, ""), (run.ExitCode, run.Text));
        Assert.Contains("group 'part': the offset of read-0 was not deleted", run.Error);
        Assert.Contains("group 'part': the other offsets are deleted", run.Error);
    }

    [Fact]
    public async Task Offsets_lie_within_what_a_partition_has()
    {
        await Produce("within", "a\nb\n");
        foreach (var (where, expected) in new[]
        {
            ("--to-offset 9", 2), ("--to-earliest", 0), ("--to-latest", 2), ("--by-duration PT1H", 0),
            ("--to-datetime 2020-01-01T00:00:00.000", 0), ("--to-datetime 2999-01-01T00:00:00.000", 2),
        })
        {
            var planned = await Run($"groups --reset-offsets --group new --topic within {where} --dry-run");
            Assert.EndsWith($" {expected}", planned.Lines[1]);
        }
        Assert.Contains("has no committed offset that --shift-by could start from",
            (await Run("groups --reset-offsets --group new --topic within --shift-by 1")).Error);
        Assert.Contains("topic 'within' has partitions 0 to 0, and no partition 3",
            (await Run("groups --reset-offsets --group new --topic within:3 --to-latest")).Error);
    }

    private Task HasReader(string group) => Prints("groups --list --state Stable", $"^{group} ");

    private Task Prints(string command, string pattern) => Deadline.Until(
        () => Run(command), it => Regex.IsMatch(it.Text, pattern, RegexOptions.Multiline, Deadline.Limit));

    private async Task Produce(string topic, string lines)
    {
        await Run($"topics --create --topic {topic}");
        await Invocation.RunWith(Encoding.UTF8.GetBytes(lines), Words($"produce --topic {topic}"));
    }

    private Task<Invocation> Run(string commandLine) => Invocation.Run(Words(commandLine));

    private string[] Words(string commandLine) =>
        $"{commandLine} --bootstrap-server {broker.Address}".Split(' ');
}
