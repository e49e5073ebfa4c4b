using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Processes.Comparisons;
using Testbed.Testing.Processes.Setup;
using Xunit;
using static Testbed.Tests.Runner.Trials.WrittenRecords;

namespace Testbed.Tests.Runner.Trials;

/// <summary>
/// Which differences between two runs without faults are noise. A row gives one field's values in each run,
/// separated by ;, for the orders 1, 2 and so on.
/// </summary>
public sealed class NoiseTests
{
    private const string Uuid = "3f2b8c1e-9d4a-4e7b-a1c5-0f6d2e8b7a90";
    private const string OtherUuid = "b71e04d9-52c3-4f18-8e6a-c93d1a5f2b47";

    [Theory]
    [InlineData("x", "'2027-01-03T10:41:07.12Z'", "'2027-01-03T10:41:09Z'", "'2027-01-04T00:00Z'", "time")]
    [InlineData("x", "'2027-01-03 10:41+01'", "'2027-01-03 10:42+01'", "'2027-02-01 01:02+01'", "time")]
    [InlineData("x", "'Sun Jan 3 10:41:07'", "'Sun Jan 3 10:41:09'", "'Mon Jan 4 00:00:01'", "time")]
    [InlineData("x", "'1/3/2027 9:41:07 AM'", "'1/3/2027 9:41:09 AM'", "'1/3/2027 12:01:00 PM'", "time")]
    [InlineData("x", "1798972867123", "1798972869001", "1798972870000", "time")]
    [InlineData("x", "1798972867.25", "1798972869.5", "1798972870", "time")]
    [InlineData("x", $"'{Uuid}'", $"'{OtherUuid}'", "'00000000-1111-4222-8333-444444444444'", "id")]
    [InlineData("x", "'9f86d081'", "'2c26b46b'", "'12345678'", "id")]
    [InlineData("x", "'V1StGXR8Z5jdHi6BmyT0a'", "'Uakgb5J5m9g10JDMbcJqL'", "'a-Y_9x8-bbQ2_kkkP0-zz'", "id")]
    [InlineData("x", "7875123456789012345", "4611686018427387904", "812345678901234567", "id")]
    [InlineData("x", "1;2;3", "4;5;6", "9;10;12", "id")]
    [InlineData("x", "1;2;3", "3;1;2", "2;3;4", "id")]
    [InlineData("x", "'127.0.0.1:41234'", "'127.0.0.1:40007'", "'127.0.0.1:39999'", "host")]
    [InlineData("x", "'thread-1';'thread-2'", "'thread-2';'thread-1'", "'thread-3';'thread-3'", "host")]
    [InlineData("x", "'done in 12 ms'", "'done in 9.5 ms'", "'done in 2 s'", "duration")]
    [InlineData("elapsedMs", "12;7", "9;7", "2100;3", "duration")]
    [InlineData("processed_at", "17", "23", "1", "time")]
    [InlineData("pid", "4711;4711", "4790;4790", "4790;4801", "host")]
    [InlineData("invoiceId", "'K-17'", "'K-42'", "'K-3'", "id")]
    public void Noise_is_masked(string name, string one, string other, string later, string kind)
    {
        var (rules, difference) = Learn(name, one, other);

        Assert.Null(difference?.Description);
        Assert.Equal(kind, Assert.Single(rules.Fields.Masks.Values).Description);
        Assert.Null(Compare(rules, name, one, later)?.Description);
    }

    [Theory]
    [InlineData("total", "2500;750", "3250;750", "2500 in one, and 3250 in the other")]
    [InlineData("x", "7", "8", "7 in one, and 8 in the other")]
    [InlineData("x", "1;2;3", "2;3;4", "1 in one, and 2 in the other")]
    [InlineData("x", "1250000;17", "1249000;17", "1250000 in one")]
    [InlineData("x", "0.25", "0.75", "0.25 in one")]
    [InlineData("status", "'accepted'", "'rejected'", "\"accepted\" in one, and \"rejected\"")]
    [InlineData("x", "'paid 250 at 10:41:07'", "'paid 500 at 10:41:09'", "paid 500")]
    [InlineData("x", "['a','b']", "['b','a']", "\"a\", \"b\" in one")]
    [InlineData("userId", "'u7';'u9'", "null;'u9'", "\"u7\" in one, and null")]
    [InlineData("userId", "'u7';'u9'", "'u9';'u7'", "\"u7\" in one, and \"u9\"")]
    public void Another_difference_gets_no_verdict(string name, string one, string other, string words)
    {
        var (rules, difference) = Learn(name, one, other);

        Assert.Equal(DifferenceKind.Unclear, difference?.Kind);
        Assert.Contains(words, difference!.Description);
        Assert.Contains($"--ignore value.{name}", difference.Description);
        Assert.Empty(rules.Fields.Masks);
        Assert.Null(Learn(name, one, other, Settings with { Ignored = [name] }).Difference);
    }

    [Theory]
    [InlineData("'paid 250 at 10:41:07'", "'paid 250 at 10:41:09'", "'paid 500 at 10:41:11'")]
    [InlineData("'sent as 9f86d081'", "'sent as 2c26b46b'", "'failed as 77aa01bc'")]
    [InlineData($"'{Uuid} 9f86d081'", $"'{Uuid} 2c26b46b'", $"'{OtherUuid} 77aa01bc'")]
    [InlineData("'2027-01-03T10:41:07Z'", "'2027-01-03T10:41:09Z'", "'never'")]
    public void The_rest_of_a_value_still_counts(string one, string other, string later)
    {
        var (rules, difference) = Learn("note", one, other);

        Assert.Null(difference?.Description);
        Assert.Equal(FindingKind.Wrong, Compare(rules, "note", one, later)?.Kind);
    }

    [Fact]
    public void An_id_from_the_inputs_is_no_noise()
    {
        var records = Records("id", $"'{Uuid}';'{OtherUuid}'");
        List<RunInput> inputs = [new(1, records[0]), new(2, records[1])];

        var (_, difference) = BaselineComparison.Of(new(Settings), Latest(Uuid), Latest(OtherUuid));

        Assert.Contains("--ignore value.latest", difference?.Description);

        RunOutput Latest(string id) =>
            new(In("out", $$"""{"latest":"{{id}}"}""", "{}")) { Inputs = inputs };
    }

    [Theory]
    [InlineData("x", "4711;4712", "4712;4711")]
    [InlineData("latestId", "4711", "4712")]
    public void A_number_of_the_inputs_is_no_noise_under_another_name(string name, string one, string other)
    {
        List<RunInput> inputs = [new(1, In("in", Order(4711))[0]), new(2, In("in", Order(4712))[0])];

        var (rules, difference) = BaselineComparison.Of(new(Settings), Of(one), Of(other));

        Assert.DoesNotContain($"value.{name} of out", rules.Fields.Varying);
        Assert.NotNull(difference);

        RunOutput Of(string values) => new(In("out", values.Split(';').Select(
            (value, index) => $$"""{"{{name}}":{{value}},"to":"{{new string('a', index)}}"}""")))
        {
            Inputs = inputs,
        };
    }

    [Fact]
    public void An_exact_field_has_no_noise() => Assert.Contains(
        "--exact names that field",
        Learn("at", "1798972867", "1798972869", Settings with { Exact = ["at"] }).Difference?.Description);

    [Theory]
    [InlineData("order 7 took 12 ms", "order 7 took 9 ms", "order 7 took 130 ms")]
    [InlineData("order 7 by pid 4711", "order 7 by pid 4790", "order 7 by pid 12")]
    public void The_words_around_a_number_name_it(string one, string other, string later)
    {
        var (rules, difference) =
            BaselineComparison.Of(new(Settings), Output(In("out", one)), Output(In("out", other)));

        Assert.Null(difference?.Description);
        Assert.Null(new ExpectedOutput(rules, Output(In("out", one))).Compare(Output(In("out", later))));
    }

    /// <summary>Now and then, a random id has only digits, only letters, or a sign at its start.</summary>
    [Theory]
    [InlineData("0123456789abcdef", 8)]
    [InlineData("0123456789abcdefghijklmnopqrstuvwxyz", 10)]
    [InlineData("0123456789ABCDEFGHJKMNPQRSTVWXYZ", 26)]
    [InlineData("0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_-", 21)]
    [InlineData("0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ+/", 12)]
    public void No_random_id_looks_wrong(string alphabet, int length)
    {
        var random = new Random(1);
        for (var test = 0; test < 30; test++)
        {
            var one = Ids();
            var (rules, difference) = Learn("x", one, Ids());

            Assert.Null(difference?.Description);
            Assert.All(
                Enumerable.Range(0, 20), _ => Assert.Null(Compare(rules, "x", one, Ids())?.Description));
        }

        string Ids() =>
            string.Join(';', Enumerable.Range(0, 5).Select(_ => $"'{random.GetString(alphabet, length)}'"));
    }

    private static List<ComparedRecord> Records(string name, string values) => In(
        "out",
        values.Replace('\'', '"').Split(';')
            .Select((value, index) => $$"""{"order":{{index + 1}},"{{name}}":{{value}}}"""));

    private static (ResultRules Rules, BaselineDifference? Difference) Learn(
        string name, string one, string other, VerdictSettings? settings = null) => BaselineComparison.Of(
            new(settings ?? Settings), Output(Records(name, one)), Output(Records(name, other)));

    private static RunFinding? Compare(ResultRules rules, string name, string baseline, string later) =>
        new ExpectedOutput(rules, Output(Records(name, baseline))).Compare(Output(Records(name, later)));
}
