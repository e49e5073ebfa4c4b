using System;
using System.Collections.Generic;
using System.CommandLine;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.Json;
using Testbed.Foundation;
using Testbed.Node.Settings;
using Testbed.Operations;
using Testbed.Operations.Text;
using Testbed.Runner.Commands.Flags;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Runner.Commands.Partitions;

/// <summary>
/// Reads the JSON files in which Kafka's tools list partitions or topics. An error names the file and the
/// entry, and shows an example.
/// </summary>
/// <param name="parsed">The command line.</param>
/// <param name="flag">The flag that names the file.</param>
/// <param name="example">The contents of a correct file.</param>
internal sealed class PartitionListFile(ParseResult parsed, Option<string?> flag, string example)
{
    private static readonly JsonReaderOptions Lenient =
        new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };

    private readonly string _path = parsed.GetValue(flag)!;
    private readonly HashSet<string> _ignored = [];

    /// <summary>
    /// A member that marks a generated file, and is not read. Such a file may have no entries, because a plan
    /// for a balanced cluster has none.
    /// </summary>
    public string? GeneratedMember { get; init; }

    public static Option<string?> Flag(string name, string example) =>
        new PathOption<string?>(name) { Description = $"A file such as {example}", HelpName = "file" };

    /// <summary>
    /// Reads the array "partitions". <paramref name="read"/> takes the named other fields of an entry.
    /// </summary>
    public SortedDictionary<TopicPartition, T> Partitions<T>(Func<JsonElement, T> read, params string[] names)
    {
        var partitions = new SortedDictionary<TopicPartition, T>();
        foreach (var entry in Entries("partitions", ["topic", "partition", .. names]))
        {
            var partition =
                new TopicPartition(Topic(entry), Field(entry, "partition", static it => it.GetInt32()));
            if (!partitions.TryAdd(partition, read(entry)))
            {
                throw Mistake($"partition {partition} is listed twice");
            }
        }
        return partitions;
    }

    public List<string> Topics() => [.. Entries("topics", ["topic"]).Select(Topic).Distinct()];

    /// <param name="entry">An element of the file's array.</param>
    /// <param name="name">The field's name.</param>
    /// <param name="read">
    /// Throws as the getters of JsonElement do, or returns null, for a wrong value.
    /// </param>
    public T Field<T>(JsonElement entry, string name, Func<JsonElement, T?> read)
    {
        try
        {
            return read(entry.GetProperty(name)) ?? throw new FormatException();
        }
        catch (Exception error)
            when (error is KeyNotFoundException or InvalidOperationException or FormatException)
        {
            var text = Output.Json(entry);
            throw Mistake($"\"{name}\" is missing or wrong in {(text.Length > 200 ? text[..200] : text)}");
        }
    }

    public CommandException Mistake(string words) =>
        new($"{flag.Name} {_path}: {words}. A correct file is {example}");

    private string Topic(JsonElement entry) =>
        Field(entry, "topic", static it => it.GetString() is { Length: > 0 and < 250 } name ? name : null);

    private void CheckMembers(JsonElement owner, string[] known)
    {
        if (owner.ValueKind != JsonValueKind.Object)
        {
            return;    // Field reports that
        }
        if (JsonMembers.Mistake(owner, known) is { } mistake)
        {
            throw Mistake(mistake);
        }
        foreach (var name in JsonMembers.Unknown(owner, known).Where(_ignored.Add))
        {
            parsed.Warn($"{flag.Name} {_path}: \"{name}\" is ignored");
        }
    }

    private List<JsonElement> Entries(string name, string[] members)
    {
        try
        {
            var root = ReadRoot();
            var entries = Field(root, name, static it => it.EnumerateArray().ToList());
            string[] generated =
                GeneratedMember is { } member && root.TryGetProperty(member, out _) ? [member] : [];
            if (entries.Count == 0 && generated.Length == 0)
            {
                throw Mistake($"\"{name}\" is empty");
            }
            CheckMembers(root, [name, "version", .. generated]);
            entries.ForEach(entry => CheckMembers(entry, members));
            return root.TryGetProperty("version", out var version) && $"{version}" != "1"
                ? throw Mistake("\"version\" must be 1")
                : entries;
        }
        catch (InvalidOperationException)
        {
            throw Mistake("a \\u escape is an unpaired surrogate");
        }
        catch (JsonException error)
        {
            throw Mistake($"line {error.LineNumber + 1} is not JSON");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new CommandException($"{flag.Name} {_path} cannot be read: {error.Message}");
        }
    }

    /// <summary>Allows prose after the JSON, because users cut these files from a tool's output.</summary>
    private JsonElement ReadRoot()
    {
        var text = WholeInput.ReadText(_path);
        if (UndecodedText.InCode(text) is { } mistake)
        {
            throw new CommandException($"{flag.Name} {_path}: {mistake}");
        }
        var bytes = Encoding.UTF8.GetBytes(text);
        var reader = new Utf8JsonReader(bytes, Lenient);
        var root = JsonElement.ParseValue(ref reader);
        var end = (int)reader.BytesConsumed;
        try
        {
            reader.Read();    // passes white space and comments, and throws at anything else
        }
        catch (JsonException error)
        {
            if (bytes.AsSpan(end).ContainsAny("{}"u8))
            {
                throw Mistake($"more JSON follows from line {error.LineNumber + 1} on; keep only one object");
            }
            parsed.Warn($"{flag.Name} {_path}: the text after the JSON is ignored");
        }
        return root;
    }
}
