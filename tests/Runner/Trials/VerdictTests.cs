using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using Testbed.Runner.Commands.Test;
using Testbed.Testing.Processes.Comparisons;
using Testbed.Testing.Processes.Setup;
using Testbed.Testing.Processes.Verdicts;
using Xunit;
using static Testbed.Tests.Runner.Trials.WrittenRecords;

namespace Testbed.Tests.Runner.Trials;

/// <summary>When a run fails, and when it cannot tell. The baseline has an invoice for each order.</summary>
public sealed class VerdictTests
{
    private const string Kill = "burst:all:kill,1,before,produce,invoices,3,0";
    private const string LongText = "https://shop.example/checkout/europe/orders/placed/this-year/so-far";

    private static readonly RunState AtRest =
        new() { IsAtEnd = true, IsCommitted = true, HasGroup = true, IdleMs = 100_000, StalledMs = 100_000 };

    private static readonly RunState WithOutbox =
        AtRest with { MayHideWork = true, HasOutbox = true, PublishesAfterCommit = true };

    private static RunRecord Baseline => BaselineWith(Invoices("123456"));

    private static RunRecord Lacking3 => Run(Invoices("12456"));

    [Fact]
    public void A_loss_counts_at_once_only_if_nothing_is_left_that_could_send_the_record()
    {
        var survived = Lacking3 with { State = AtRest with { MayHideWork = true, HasSurvivor = true } };

        Assert.Equal((VerdictKind.Failed, false), Weight(Judge(Lacking3)));
        Assert.Equal((VerdictKind.Failed, true), Weight(Judge(survived)));
    }

    [Theory]
    [InlineData(10_000, false, "Open", null)]
    [InlineData(31_000, false, "Failed", "Stuck")]
    [InlineData(0, true, "Undecided", "Lost")]
    public void An_uncommitted_input_is_not_lost(int idleMs, bool hasExited, string kind, string? finding)
    {
        var state = AtRest with
        {
            IsCommitted = false, IdleMs = idleMs, StalledMs = idleMs, IsFinished = hasExited,
        };

        var verdict = Judge(Run(Invoices("12")) with { State = state, Uncommitted = PlacesFrom(3) });

        Assert.Equal(kind, $"{verdict.Kind}");
        Assert.Equal(finding, verdict.IsFinal ? $"{verdict.Finding!.Kind}" : null);
        Assert.True(!verdict.IsFinal || !verdict.Finding!.Message.Contains("is lost"));
    }

    [Theory]
    [InlineData(true, "Undecided")]
    [InlineData(false, "Failed")]
    public void A_baseline_that_has_not_committed_may_be_slow(bool isUncommitted, string kind)
    {
        var shorter = BaselineWith(Invoices("1234")) with
        {
            State = AtRest with { IsCommitted = !isUncommitted },
            Uncommitted = isUncommitted ? PlacesFrom(5) : [],
        };

        var verdict = BaselineVerdict.Of(ServiceProfile.Of(Settings), new(shorter, Baseline)).Verdict;

        Assert.Equal((kind, !isUncommitted), ($"{verdict.Kind}", verdict.MustRepeat));
    }

    [Theory]
    [InlineData(true, "Failed")]
    [InlineData(false, "Passed")]
    public void Baselines_in_different_orders_fail_if_the_order_counts(bool isOrdered, string kind)
    {
        var paced = Baseline with { Case = new(IsTrickle: true) };
        var pair = new BaselinePair(BaselineWith(Invoices("132456")), paced);

        var judged = BaselineVerdict.Of(ServiceProfile.Of(Settings with { IsOrdered = isOrdered }), pair);

        Assert.Equal(kind, $"{judged.Verdict.Kind}");
        Assert.Same(isOrdered ? paced : pair.First, judged.Right);
    }

    [Fact]
    public void A_baseline_may_lack_a_record_that_waits_in_an_outbox()
    {
        var pair = new BaselinePair(BaselineWith(Invoices("12456")), Baseline with { State = WithOutbox });

        var verdict = BaselineVerdict.Of(ServiceProfile.Of(Settings), pair).Verdict;

        Assert.Equal(VerdictKind.Undecided, verdict.Kind);
        Assert.Contains("--pending", verdict.Finding!.Message);
    }

    [Theory]
    [InlineData(null, false, 0, "Undecided", "Print its waiting rows with --pending")]
    [InlineData(null, true, 0, "Undecided", "may be slow or stuck")]
    [InlineData(1, false, 0, "Undecided", "also after a restart")]
    [InlineData(0, false, 0, "Failed", "--pending prints nothing")]
    [InlineData(null, false, 5_000, "Failed", "A record is lost, or stays in the store")]
    [InlineData(
        null, true, 5_000, "Failed", "is stuck: it keeps a record in its store until it is restarted")]
    [InlineData(1, false, 5_000, "Failed", "is stuck")]
    public void A_row_in_an_outbox_is_not_lost(
        int? pending, bool arrives, int pauseMs, string kind, string words)
    {
        var settings = Settings with { PauseMs = pauseMs, HasPending = pending is not null };
        var run = Lacking3 with { State = WithOutbox, PendingCount = pending };

        var verdict = Judge(run with { AfterRestart = arrives ? Baseline : Lacking3 }, settings);

        Assert.Equal(pending == 0 ? VerdictKind.Failed : VerdictKind.NeedsRestart, Judge(run, settings).Kind);
        Assert.Equal(kind, $"{verdict.Kind}");
        Assert.Contains(words, verdict.Finding!.Message);
    }

    [Theory]
    [InlineData("a1", "Failed")]
    [InlineData("b2", "NeedsRestart")]
    [InlineData(null, "NeedsRestart")]
    public void Files_that_end_as_in_the_baseline_hold_no_work(string? hash, string kind)
    {
        var profile = ProfileOf(Settings, Baseline with { FilesHash = "a1" });

        Assert.Equal(
            kind, $"{Verdict.Of(profile, Lacking3 with { State = WithOutbox, FilesHash = hash }).Kind}");
    }

    [Theory]
    [InlineData("lost:invoices:kill", "12456", "Accepted Lost")]
    [InlineData("lost", "12456", "Accepted Lost")]
    [InlineData("lost:refunds", "12456", "Failed Lost")]
    [InlineData("lost:*:deploy", "12456", "Failed Lost")]
    [InlineData("lost", "124569", "Failed Wrong")]
    [InlineData("repeated", "1123456", "Accepted Repeated")]
    [InlineData("repeated", "112456", "Failed Lost")]
    [InlineData("wrong", "129456", "Accepted Wrong")]
    [InlineData("wrong", "12956", "Failed Lost")]
    public void An_accepted_failure_hides_no_other(string accepted, string invoices, string outcome)
    {
        var settings = Settings with
        {
            Expectation = Expectation.ExactlyOnce,
            Accepted = [TestFlagValues.Accepted(accepted)],
        };

        var verdict = Judge(Run(Invoices(invoices)), settings);

        Assert.Equal(outcome, $"{verdict.Kind} {verdict.Finding?.Kind}");
    }

    [Fact]
    public void Learning_leaves_the_old_profile_as_it_was_and_names_its_source()
    {
        var given = ServiceProfile.Of(Settings with { Ignored = ["via"] });

        var learned = BaselineVerdict.Of(given, new(Stamped("10:41:07"), Stamped("10:41:09"))).Profile;

        Assert.Equal([new("ignore", "via", "--ignore")], given.Facts);
        Assert.Empty(given.Rules.Fields.Masks);
        Assert.Contains(new("noise", "value.at of out (time)", "runs 1 and 2 without faults"), learned.Facts);
        Assert.Equal(["value.at of out (time)", "via (--ignore)"], ProfileFacts.LeftOutBy(learned.Facts));

        static RunRecord Stamped(string time) => BaselineWith(In("out", $$"""{"n":1,"at":"{{time}}"}"""));
    }

    [Theory]
    [InlineData($$"""{"source":"{{LongText}}","order":70000N}""", "order 700003")]
    [InlineData($$$"""{"source":"{{{LongText}}}","data":{"n":N}}""", "n 3")]
    [InlineData($$"""{"link":"{{LongText}}/order-N"}""", "link ...order-3\"")]
    [InlineData($$"""{"order":N,"source":"{{LongText}}"}""", null)]
    public void A_message_tells_its_record_from_the_others(string form, string? label)
    {
        var profile = ProfileOf(Settings, BaselineWith(Events("123456")));

        var message = Verdict.Of(profile, Run(Events("12456"))).Finding!.Message;

        Assert.EndsWith(label is null ? "...." : $"... with {label}.", message);

        List<ComparedRecord> Events(string digits) =>
            In("out", digits.Select(digit => form.Replace('N', digit)));
    }

    [Theory]
    [InlineData(false, "Passed", "value.id of out (id that counts up)")]
    [InlineData(true, "Failed", "")]
    public void A_serial_id_is_named_as_left_out_unless_it_is_exact(bool isExact, string kind, string leftOut)
    {
        var settings = Settings with { Exact = isExact ? ["value.id"] : [] };
        var profile = ProfileOf(settings, BaselineWith(Rows(1, 2, 3)));

        Assert.Equal(kind, $"{Verdict.Of(profile, Run(Rows(1, 2, 9))).Kind}");
        Assert.Equal(leftOut, string.Join(", ", ProfileFacts.LeftOutBy(profile.Facts)));

        static List<ComparedRecord> Rows(params int[] ids) =>
            In("out", ids.Select(static (id, index) => $$"""{"id":{{id + 20}},"order":{{index + 1}}}"""));
    }

    /// <summary>The orders count up from `first`, and so does the first column without faults.</summary>
    [Theory]
    [InlineData(4711, true, "Failed")]
    [InlineData(1, true, "Failed")]
    [InlineData(1, false, "Passed")]
    [InlineData(1001, false, "Passed")]
    public void A_run_without_an_input_tells_a_copied_id_from_a_counter(int first, bool isCopied, string kind)
    {
        var inputs = Inputs.ConvertAll(
            it => it with { Record = In("orders", Order(first + it.Number - 1))[0] });
        var all = BaselineWith(Rows("abcdef", first)) with { Inputs = inputs };
        var run = Run([.. Rows("abc", first), .. Rows("def", first + 100)]) with { Inputs = inputs };
        var without = BaselineWith(Rows("bcdef", isCopied ? first + 1 : first)) with { Skipped = [1] };
        var profile = ProfileOf(Settings, all);

        Assert.Equal(VerdictKind.Passed, Verdict.Of(profile, run with { Written = all.Written }).Kind);
        Assert.Equal(VerdictKind.NeedsBaseline, Verdict.Of(profile, run).Kind);
        Assert.Empty(ProfileFacts.LeftOutBy(profile.Facts));

        profile = profile.WithBaseline(without);

        Assert.Equal(kind, $"{Verdict.Of(profile, run).Kind}");
        Assert.Equal(isCopied, !ProfileFacts.LeftOutBy(profile.Facts).Any());

        static List<ComparedRecord> Rows(string names, int id) =>
            DumpLines.Read("dump", string.Join('\n', names.Select((name, index) => $"{id + index}|{name}")));
    }

    [Theory]
    [InlineData("/services/T000/B000/SECRET")]
    [InlineData("/1/2/3/4/5/6/7/api/webhooks/17/SECRET/github")]
    [InlineData("/bot123456:SECRET/sendMessage")]
    [InlineData("/send?to=bo&key=SECRET")]
    [InlineData("/send?code=SECRET%3D%3D")]
    public void A_transcript_has_no_secret_of_a_URL_or_key_that_it_splits(string target)
    {
        const string Secret = "Zq01xK9mPwAAAAbbbbCCCC12";
        var url = target.Replace("SECRET", Secret) + (target.Contains('?') ? "" : "?key=bo-17");
        var request = Record("api", 0, "Bearer Zq02xK9mPw", "{}").AsRequest("POST", url);
        var (profile, run) = (ProfileOf(Settings, BaselineWith([request])), Run([]));
        using var file = new MemoryStream();

        Transcript.Of(profile, run, Verdict.Of(profile, run), new()).Write(file);

        var text = Encoding.UTF8.GetString(file.ToArray());
        Assert.DoesNotContain("Zq0", text);
        Assert.Contains(target.Contains('?') ? "send" : "bo-17", text);
    }

    [Fact]
    public void A_transcript_has_no_secret_and_gives_the_same_verdict()
    {
        const string Secret = "correct-horse-battery-staple-and-a-tail-that-a-message-cuts-off";
        var profile = ProfileOf(Settings, BaselineWith(Logins("123")));
        var run = Run(Logins("13"));
        var verdict = Verdict.Of(profile, run);
        using var file = new MemoryStream();

        (Transcript.Of(profile, run, verdict, new()) with { Timeline = [$"sent {Secret}"] }).Write(file);

        file.Position = 0;
        var saved = Transcript.Read(file);
        Assert.Contains("correct-horse", verdict.Finding!.Message);
        Assert.DoesNotContain("correct-", Encoding.UTF8.GetString(file.ToArray()));
        Assert.DoesNotContain("correct-", Encoding.UTF8.GetString(saved.Run!.Written[0].RawValue!));
        Assert.Equal(
            saved.Verdict with { Message = "" }, SavedVerdict.Of(saved.Judge()) with { Message = "" });

        static List<ComparedRecord> Logins(string digits) =>
            In("out", digits.Select(static it => $$"""{"order":{{it}},"password":"{{Secret}}"}"""));
    }

    private static (VerdictKind, bool) Weight(Verdict verdict) => (verdict.Kind, verdict.MustRepeat);

    private static List<string> PlacesFrom(int number) =>
        [.. NumberedInputs().Skip(number - 1).Select(static input => input.Record.Place)];

    private static List<RunInput> NumberedInputs() =>
        Inputs.ConvertAll(static it => it with { Record = it.Record with { Offset = it.Number - 1 } });

    private static RunRecord BaselineWith(List<ComparedRecord> written) =>
        new(new(IsTrickle: false), new(RunPurpose.Baseline))
        {
            Inputs = NumberedInputs(), Written = written, State = AtRest,
        };

    private static RunRecord Run(List<ComparedRecord> written) =>
        new(RunCase.Parse(Kill)!, new(RunPurpose.Search))
        {
            Inputs = NumberedInputs(),
            Written = written,
            State = AtRest,
            Faults = ["kill"],
            Stall = "it rests",
        };

    private static ServiceProfile ProfileOf(VerdictSettings settings, RunRecord baseline)
    {
        var known = ServiceProfile.Of(settings).WithBehavior(new() { IsKnown = true });
        return BaselineVerdict.Of(known, new(baseline, baseline)).Profile;
    }

    private static Verdict Judge(RunRecord run, VerdictSettings? settings = null) =>
        Verdict.Of(ProfileOf(settings ?? Settings, Baseline), run);
}
