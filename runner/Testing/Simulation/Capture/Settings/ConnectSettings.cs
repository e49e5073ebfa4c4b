using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text.Json;
using System.Text.RegularExpressions;
using Testbed.Node.Settings;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>The settings below one prefix. Remembers which were read, so that none is overlooked.</summary>
internal sealed class ConnectSettings
{
    private static readonly JsonDocumentOptions Lenient =
        new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    private readonly OrderedDictionary<string, string> _values = [];
    private readonly HashSet<string> _read = [];
    private readonly string _prefix = "";

    private ConnectSettings()
    {
    }

    private ConnectSettings(ConnectSettings outer, string prefix) =>
        (_values, _read, Ignored, _prefix) = (outer._values, outer._read, outer.Ignored, prefix);

    /// <summary>The whole names of the settings that look useful, but that Debezium does not read.</summary>
    public List<string> Ignored { get; } = [];

    public List<string> Unread =>
    [
        .. _values.Keys.Except(_read).Where(one => one.StartsWith(_prefix, StringComparison.Ordinal))
            .Select(one => one[_prefix.Length..]),
    ];

    public static ConnectSettings OfConnector(string jsonOrPath)
    {
        var isText = jsonOrPath.Contains('{');
        var path = File.Exists(jsonOrPath) ? jsonOrPath : Path.Combine(AppContext.BaseDirectory, jsonOrPath);
        if (!isText && !File.Exists(path))
        {
            throw new FormatException($"CaptureChanges finds no file {CallWords.Short(path, 300)}. "
                + "Copy the connector's JSON file to the output folder, or pass its text.");
        }
        var text = isText ? jsonOrPath : File.ReadAllText(path);
        if (!isText && UndecodedText.InCode(text) is { } mistake)
        {
            throw new FormatException($"CaptureChanges cannot read {path}: {mistake}.");
        }
        var settings = new ConnectSettings();
        try
        {
            using var document = JsonDocument.Parse(text, Lenient);
            settings.Add(document.RootElement);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw new FormatException($"CaptureChanges needs one JSON object. {error.Message}", error);
        }
        return settings;
    }

    public static ConnectSettings OfWorker(IEnumerable<string> lines)
    {
        var settings = new ConnectSettings();
        foreach (var line in lines)
        {
            if (line.Split('=', 2, StringSplitOptions.TrimEntries) is not [var name, var value])
            {
                throw new FormatException($"CaptureChanges needs \"{line}\" in the form name=value.");
            }
            settings._values[name] = value;
        }
        return settings;
    }

    public ConnectSettings Below(string name) => new(this, $"{_prefix}{name}.");

    /// <summary>Returns the value as it is written, with any placeholder.</summary>
    public string? Raw(string name)
    {
        _read.Add(_prefix + name);
        return _values.GetValueOrDefault(_prefix + name);
    }

    /// <summary>Returns null for a setting that is missing or empty.</summary>
    public string? Text(string name) => Raw(name) switch
    {
        null or "" => null,
        var text when text.Contains("${") => throw Refusal(name, "Replace the placeholder with its value."),
        var text => text,
    };

    public string Need(string name) => Text(name) ?? throw Missing(name);

    public string[] List(string name, char separator = ',') => (Text(name) ?? "")
        .Split(separator, StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The first of the values is the default.</summary>
    public string OneOf(string name, params string[] values) =>
        Array.Find(values, one => one.Equals(Text(name) ?? one, StringComparison.OrdinalIgnoreCase))
        ?? throw Refusal(name, $"Testbed has built only {CallWords.List(values)}.");

    public bool Flag(string name, bool usual) =>
        Text(name) is null ? usual : OneOf(name, "true", "false") == "true";

    public int Number(string name, int usual, int least = 0)
    {
        if (Text(name) is not { } text)
        {
            return usual;
        }
        return int.TryParse(text, CultureInfo.InvariantCulture, out var number) && number >= least
            ? number
            : throw Refusal(name, $"Give a whole number of at least {least}.");
    }

    /// <summary>Returns an expression that must match a whole name.</summary>
    public Regex Pattern(string name, string text, RegexOptions options = RegexOptions.None)
    {
        try
        {
            return Regexes.Of($@"\A(?:{text})\z", options);
        }
        catch (ArgumentException error)
        {
            throw Refusal(name, error.Message);
        }
    }

    /// <summary>Reads a list of Debezium, which ignores case.</summary>
    public List<Regex> Patterns(string name) =>
        [.. List(name).Select(one => Pattern(name, one, RegexOptions.IgnoreCase))];

    /// <summary>Accepts settings that change no record. See <see cref="Wildcards"/>.</summary>
    public void Accept(string patterns) => _read.UnionWith(UnreadLike(patterns));

    /// <summary>Adds the unread settings with such names to <see cref="Ignored"/>.</summary>
    public void Ignore(string patterns)
    {
        Ignored.AddRange(UnreadLike(patterns));
        Accept(patterns);
    }

    /// <summary>Throws if there are unread settings with such names.</summary>
    public void Refuse(string patterns)
    {
        if (UnreadLike(patterns) is [_, ..] names)
        {
            throw new FormatException($"CaptureChanges has not built {CallWords.List(names)}. Check the "
                + "spelling, or remove that from the configuration for the test.");
        }
    }

    public FormatException Refusal(string name, string advice) =>
        new($"CaptureChanges cannot use {_prefix}{name}={Raw(name)}. {advice}");

    public FormatException Missing(string name) =>
        new($"CaptureChanges needs the setting {_prefix}{name}.");

    private List<string> UnreadLike(string patterns) =>
        [.. Unread.Where(one => Wildcards.Match(patterns, one)).Select(one => _prefix + one)];

    /// <summary>A response of Connect's REST API also has the members "tasks" and "type".</summary>
    private void Add(JsonElement members)
    {
        foreach (var member in members.EnumerateObject())
        {
            if (member.Name == "config")
            {
                Add(member.Value);
            }
            else if (member is { Name: not ("tasks" or "type"), Value.ValueKind: not JsonValueKind.Null })
            {
                var isText = member.Value.ValueKind == JsonValueKind.String;
                _values[member.Name] = isText ? member.Value.GetString()!.Trim() : member.Value.GetRawText();
            }
        }
    }
}
