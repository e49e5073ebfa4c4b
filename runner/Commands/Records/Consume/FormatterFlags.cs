using System;
using System.CommandLine;
using System.IO;
using Testbed.Operations;
using Testbed.Operations.Sessions;
using Testbed.Runner.Commands.Clients;
using Testbed.Runner.Commands.Flags;
using Testbed.Runner.Commands.Schemas;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Runner.Commands.Records;

/// <summary>The flags of `testbed consume` that say how records are printed.</summary>
internal sealed class FormatterFlags(bool rejectsErrors)
{
    private readonly PropertyFlag _properties = new(RecordStyle.Properties);
    private readonly Option<string?> _key = Deserializer("key");
    private readonly Option<string?> _value = Deserializer("value");

    private readonly Option<string?> _formatter = new("--formatter")
    {
        Description = "DefaultMessageFormatter, or NoOpMessageFormatter to print nothing.",
        HelpName = "class",
    };

    private readonly Option<bool> _json = new("--json")
    {
        Description = "Prints one JSON object per record; binary data goes into keyBase64 and valueBase64.",
    };

    private readonly Option<bool> _decode = new("--decode")
    {
        Description = "Prints each value that has a schema id as JSON, with the schema from the registry.",
    };

    private readonly Option<bool> _decodeKeys = new("--decode-keys")
    {
        Description = "Prints the keys too, and decodes them as --decode does the values.",
    };

    public Option<string?> Registry { get; } = RegistryFlags.Url();

    public Option<bool> SkipErrors { get; } = new($"--{(rejectsErrors ? "reject" : "skip")}-message-on-error")
    {
        Description = (rejectsErrors ? "Rejects" : "Warns about")
            + " a record that a deserializer or --decode cannot read, instead of failing.",
    };

    public void AddTo(Command command)
    {
        _properties.AddTo(command, "formatter");
        Option[] ofText = [_formatter, _key, _value];
        Array.ForEach([.. ofText, SkipErrors, _json, _decode, _decodeKeys], command.Add);
        command.Validators.Add(result => FlagRules.Allow(result, Registry, _decode, _decodeKeys));
        command.Validators.Add(result => Array.ForEach(ofText, it => FlagRules.Exclude(result, _json, it)));
    }

    public bool PrintsJson(ParseResult parsed) => parsed.GetValue(_json);

    public (bool Keys, bool Values) Decodes(ParseResult parsed) =>
        (parsed.GetValue(_decodeKeys), parsed.GetValue(_decode));

    public IRecordPrinter Printer(ParseResult parsed, Output output)
    {
        if (parsed.GetValue(_json))
        {
            parsed.Warn(_properties.IsGiven(parsed) ? "--property has no effect with --json" : null);
            return new JsonRecordPrinter(output);
        }
        var formatter = new ClientSetting(_formatter.Name, parsed.GetValue(_formatter) ?? "");
        var stream = formatter.ClassName switch
        {
            "" or "DefaultMessageFormatter" => output.Out,
            "NoOpMessageFormatter" => Stream.Null,
            _ => throw formatter.Wrong("DefaultMessageFormatter or NoOpMessageFormatter. Otherwise use "
                + "--json, or for internal topics testbed log dump --records"),
        };
        var (keys, values) = Decodes(parsed);
        var style = RecordStyle.Of(_properties, parsed);
        style = style with
        {
            HasKey = style.HasKey || keys,
            KeyText = Find("key.deserializer", parsed.GetValue(_key)),
            ValueText = Find("value.deserializer", parsed.GetValue(_value)),
            HeaderText = Find("headers.deserializer", null),
        };
        return (keys && style.KeyText is not null) || (values && style.ValueText is not null)
            ? throw new CommandException("give either a deserializer or a --decode flag", ExitCode.Usage)
            : new PlainRecordPrinter(stream, style);

        Func<ReadOnlySpan<byte>, string>? Find(string name, string? ofFlag) =>
            Deserializers.Of(new(name, _properties.Find(parsed, name)?.Trim() ?? ofFlag ?? ""));
    }

    private static Option<string?> Deserializer(string part) => new($"--{part}-deserializer")
    {
        Description = $"Prints each {part} with a deserializer of Kafka, such as LongDeserializer.",
        HelpName = "class",
    };
}
