using System.Collections.Generic;
using System.CommandLine;
using System.CommandLine.Parsing;

namespace Testbed.Runner;

/// <summary>A repeatable name=value flag, like Kafka's --property, that accepts only known names.</summary>
public sealed class PropertyFlag
{
    private readonly IReadOnlyList<string> _known;

    public PropertyFlag(IReadOnlyList<string> known, string name = "--property")
    {
        _known = known;
        Option = new Option<string[]>(name)
        {
            Description = $"One of {string.Join(", ", known)}; may be given several times.",
            HelpName = "name=value",
            DefaultValueFactory = _ => [],
        };
        Option.Validators.Add(Validate);
    }

    public Option<string[]> Option { get; }

    /// <summary>Splits name=value, or throws a <see cref="CommandException"/>.</summary>
    internal static KeyValuePair<string, string> Split(string text) =>
        text.Split('=', 2) is [[_, ..] name, var value]
            ? KeyValuePair.Create(name.Trim(), value)
            : throw new CommandException("a setting lacks its name or '=': write name=value", ExitCode.Usage);

    /// <summary>The value given last for a name, or null.</summary>
    public string? Find(ParseResult parsed, string name)
    {
        string? found = null;
        foreach (var property in parsed.GetValue(Option) ?? [])
        {
            var equals = property.IndexOf('=');
            found = property[..equals] == name ? property[(equals + 1)..] : found;
        }
        return found;
    }

    /// <summary>Returns true if the property's value is "true", ignoring case as Java does.</summary>
    public bool Is(ParseResult parsed, string name) =>
        string.Equals(Find(parsed, name)?.Trim(), "true", System.StringComparison.OrdinalIgnoreCase);

    private void Validate(OptionResult result)
    {
        foreach (var token in result.Tokens)
        {
            var equals = token.Value.IndexOf('=');
            if (equals < 1)
            {
                result.AddError($"{Option.Name} '{token.Value}' is not a property: write name=value.");
            }
            else if (!Contains(token.Value[..equals]))
            {
                var known = string.Join(", ", _known);
                result.AddError($"{Option.Name} {token.Value[..equals]} is unknown: use one of {known}.");
            }
        }
    }

    private bool Contains(string name)
    {
        foreach (var known in _known)
        {
            if (known == name)
            {
                return true;
            }
        }
        return false;
    }
}
