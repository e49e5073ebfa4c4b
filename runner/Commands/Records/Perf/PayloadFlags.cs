using System;
using System.CommandLine;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;
using Testbed.Client;
using Testbed.Node.Settings;
using Testbed.Operations;
using Testbed.Operations.Text;
using Testbed.Runner.Commands.Flags;

namespace Testbed.Runner.Commands.Records;

/// <summary>The flags of `testbed perf produce` that choose the keys and values of the records.</summary>
internal sealed class PayloadFlags
{
    private const int SpareBytes = 1 << 20;

    private readonly Option<int?> _size = new("--record-size")
    {
        Description = "Sends random letters, with this many bytes in each value. Default: 1000.",
        HelpName = "n",
        CustomParser = NumberFlag.Between(0, 1 << 26),
    };

    private readonly Option<string?> _file = new PathOption<string?>("--payload-file")
    {
        Description = "Sends random lines of this file.",
        HelpName = "file",
    };

    private readonly Option<string?> _delimiter =
        new("--payload-delimiter") { Description = "Splits the file here instead.", HelpName = "regex" };

    private readonly Option<bool> _counts = new("--payload-monotonic") { Description = "Sends 0, 1, 2, ..." };

    private readonly Option<string> _keys = new Option<string>("--key-distribution")
    {
        Description = "Sends no keys, or the keys of --record-key-range in turn or at random.",
    }.AcceptOnlyFromAmong("none", "range", "random");

    private readonly Option<int?> _keyCount = new("--record-key-range")
    {
        Description = "The keys are the numbers from 0 to below n.",
        HelpName = "n",
        CustomParser = NumberFlag.Between(1, int.MaxValue),
    };

    private readonly Option<long?> _seed = new("--random-seed")
    {
        Description = "Repeats the random keys and values of another run with this seed.",
        HelpName = "n",
        CustomParser = NumberFlag.Between(long.MinValue, long.MaxValue),
    };

    public void AddTo(Command command)
    {
        Array.ForEach<Option>([_size, _file, _delimiter, _counts, _keys, _keyCount, _seed], command.Add);
        command.Validators.Add(result =>
        {
            FlagRules.Exclude(result, _size, _file);
            FlagRules.Exclude(result, _size, _counts);
            FlagRules.Exclude(result, _file, _counts);
            FlagRules.Allow(result, _delimiter, _file);
        });
    }

    /// <summary>Returns a function that gives the next record.</summary>
    public Func<ProducerRecord> Records(ParseResult parsed, string topic)
    {
        var random = parsed.GetValue(_seed) is { } seed ? new Random(seed.GetHashCode()) : Random.Shared;
        var (values, next) = (Values(parsed, random), 0L);
        return (parsed.GetValue(_keys), parsed.GetValue(_keyCount)) switch
        {
            (null or "none", null) => () => new(topic, null, values()),
            ("range", { } count) => () => Keyed(next++ % count),
            ("random", { } count) => () => Keyed(random.Next(count)),
            _ => throw new CommandException(
                "give --record-key-range together with --key-distribution range or random", ExitCode.Usage),
        };

        ProducerRecord Keyed(long key) => new(topic, Encoding.UTF8.GetBytes($"{key}"), values());
    }

    private Func<ReadOnlyMemory<byte>> Values(ParseResult parsed, Random random)
    {
        if (parsed.GetValue(_counts))
        {
            var next = 0L;
            return () => Encoding.UTF8.GetBytes($"{next++}");
        }
        if (parsed.GetValue(_file) is { } path)
        {
            var values = Read(path, parsed.GetValue(_delimiter) ?? @"\r\n?|\n");
            return () => values[random.Next(values.Length)];
        }
        var sizeBytes = parsed.GetValue(_size) ?? 1_000;
        var letters = random.GetItems("ABCDEFGHIJKLMNOPQRSTUVWXYZ"u8, sizeBytes + SpareBytes);
        return () => letters.AsMemory(random.Next(SpareBytes), sizeBytes);
    }

    private static byte[][] Read(string path, string delimiter)
    {
        try
        {
            var text = WholeInput.ReadText(path);
            if (UndecodedText.InText(text) is { } mistake)
            {
                throw new IOException(mistake);
            }
            var parts = new Regex(delimiter, RegexOptions.ExplicitCapture, TimeSpan.FromMinutes(1))
                .Split(text).Where(static part => part.Length > 0).ToArray();
            return parts is []
                ? throw new IOException("the file is empty")
                : [.. parts.Select(Encoding.UTF8.GetBytes)];
        }
        catch (Exception error)
            when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CommandException($"--payload-file {path}: {error.Message}");
        }
    }
}
