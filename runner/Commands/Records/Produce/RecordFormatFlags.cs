using System.Collections.Generic;
using System.CommandLine;
using System.CommandLine.Parsing;
using System.IO;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Operations;
using Testbed.Operations.Records;
using Testbed.Operations.Registry;
using Testbed.Operations.Sessions;
using Testbed.Runner.Commands.Clients;
using Testbed.Runner.Commands.Flags;
using Testbed.Schemas;

namespace Testbed.Runner.Commands.Records;

/// <summary>The flags that say how a line of text becomes a record.</summary>
/// <param name="jsonFlag">The name of the flag for lines that are whole records in JSON.</param>
internal sealed class RecordFormatFlags(string jsonFlag)
{
    private readonly PropertyFlag _properties = new(
    [
        "parse.key", "key.separator", "parse.headers", "headers.delimiter", "headers.separator",
        "headers.key.separator", "null.marker", "ignore.error",
    ]);

    private readonly EncodingFlags _keys = new("key");
    private readonly EncodingFlags _values = new("value");

    public Option<string?> KeySeparator { get; } = new("--key-separator")
    {
        Description = "Splits each line into key and value at this text (short for --property parse.key=true "
            + "--property key.separator=...).",
        HelpName = "text",
    };

    public Option<bool> Json { get; } = new(jsonFlag)
    {
        Description = "Lines are JSON objects with key, value, headers, partition, timestamp; keyBase64 and "
            + "valueBase64 for binary data. The output of kcat -J works too.",
    };

    public Option Properties => _properties.Option;

    public Option[] Subjects => [_values.Subject, _keys.Subject];

    /// <summary>Of these subjects, TOPIC-key and TOPIC-value encode a topic's lines without a flag.</summary>
    public List<string> Implied { get; } = [];

    /// <summary>The Protobuf messages of the subjects that do not use their first message.</summary>
    public Dictionary<string, string> Messages { get; } = [];

    public void AddTo(Command command)
    {
        _properties.AddTo(command, "reader");
        _values.AddTo(command);
        _keys.AddTo(command);
        command.Add(KeySeparator);
        command.Add(Json);
        command.Validators.Add(Validate);
    }

    public bool Encodes(ParseResult parsed, string topic) =>
        (SubjectOf(_keys, parsed, topic) ?? SubjectOf(_values, parsed, topic)) is not null;

    /// <summary>Whether a line has a key or headers before its value.</summary>
    public bool SplitsLines(ParseResult parsed) => !parsed.GetValue(Json)
        && (parsed.GetValue(KeySeparator) is not null
            || _properties.Is(parsed, "parse.key")
            || _properties.Is(parsed, "parse.headers"));

    /// <summary>Opens the lines of a file or pipe, also with a byte order mark.</summary>
    public static LineReader Open(Stream input) => new(new Utf8Stream(input), LineReader.LineBytesMax);

    /// <summary>Fetches the schemas of the subjects.</summary>
    public Task<IRecordFormat> WithSchemas(
        IRecordFormat lines, ParseResult parsed, string topic, ClusterTarget target, CancellationToken cancel)
        => WithSchemas(lines, parsed, topic, target, [], cancel);

    /// <summary>Fetches the schemas. A topic's own bare subject has priority over the flags.</summary>
    public async Task<IRecordFormat> WithSchemas(
        IRecordFormat lines,
        ParseResult parsed,
        string topic,
        ClusterTarget target,
        IReadOnlyList<string> bareSubjects,
        CancellationToken cancel)
    {
        using var registry = new RegistryHttpClient(target, cancel);
        var codec = new SchemaCodec(registry.Get);
        return new EncodedRecordFormat(lines, await EncodingOf(_keys), await EncodingOf(_values));

        async Task<PartEncoding?> EncodingOf(EncodingFlags flags)
        {
            var own = $"{topic}-{flags.Part}";
            if (bareSubjects.Contains(own))
            {
                var encoder = await codec.EncoderAsync(own, messageName: Messages.GetValueOrDefault(own));
                return new(encoder, flags.Part, usesHeader: false) { IsBare = true };
            }
            return SubjectOf(flags, parsed, topic) is { } subject
                ? await flags.Encoder(parsed, subject, codec, Messages.GetValueOrDefault(subject))
                : null;
        }
    }

    public IRecordFormat Format(ParseResult parsed, string topic)
    {
        if (parsed.GetValue(Json))
        {
            parsed.Warn(_properties.IsGiven(parsed) ? $"--property has no effect with {jsonFlag}" : null);
            return new JsonRecordFormat(topic)
            {
                Warnings = parsed.InvocationConfiguration.Error,
                HasJsonKeys = SubjectOf(_keys, parsed, topic) is not null,
                HasJsonValues = SubjectOf(_values, parsed, topic) is not null,
            };
        }
        var separator = parsed.GetValue(KeySeparator)
            ?? (_properties.Is(parsed, "parse.key") ? Text("key.separator", "\t") : null);
        if (separator is null && SubjectOf(_keys, parsed, topic) is not null)
        {
            throw new CommandException($"--key-subject needs --key-separator or {jsonFlag}", ExitCode.Usage);
        }
        return new PlainRecordFormat(topic, separator)
        {
            Headers = !_properties.Is(parsed, "parse.headers") ? null : (
                Bytes(Text("headers.delimiter", "\t")),
                Bytes(Text("headers.separator", ",")),
                Bytes(Text("headers.key.separator", ":"))),
            NullMarker = _properties.Find(parsed, "null.marker") is { } marker ? Bytes(marker) : null,
            IgnoresErrors = _properties.Is(parsed, "ignore.error"),
        };

        // With an empty separator all keys would be equal, and compaction would keep one record.
        string Text(string name, string usual) => (_properties.Find(parsed, name) ?? usual) is [_, ..] text
            ? text
            : throw new CommandException($"{name} must not be empty", ExitCode.Usage);

        static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);
    }

    private string? SubjectOf(EncodingFlags flags, ParseResult parsed, string topic) =>
        parsed.GetValue(flags.Subject) ?? Implied.Find(it => it == $"{topic}-{flags.Part}");

    private void Validate(CommandResult result)
    {
        if (result.GetValue(Json) && result.GetValue(KeySeparator) is not null)
        {
            result.AddError($"--key-separator cannot be used with {jsonFlag}: a JSON line names its key.");
        }
        if (result.GetValue(KeySeparator) is { Length: 0 })
        {
            result.AddError("--key-separator must not be empty.");
        }
    }
}
