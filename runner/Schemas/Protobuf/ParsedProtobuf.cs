using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.Json;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Testbed.Node.Registry;

namespace Testbed.Schemas;

/// <summary>
/// A Protobuf schema with its imports. A record starts with the path to its message, as zigzag numbers.
/// <code>
/// count | index in the file | index in that message | ...        a count of 0 means the first message
/// </code>
/// </summary>
internal sealed class ParsedProtobuf : IRecordSchema
{
    private readonly IReadOnlyList<ReferencedSchema> _references;
    private readonly ProtoFiles _files;
    private readonly bool _isDescriptor;

    public ParsedProtobuf(string text, IReadOnlyList<ReferencedSchema> references)
    {
        _references = references;
        _isDescriptor = ProtoFiles.IsDescriptor(text);
        _files = new(text, references);
        Canonical = Print(new(_files.Root, _files.Names, isNormalized: false));
        if (Canonical != text)
        {
            // The printed text is stored, so it must be valid and within the limits, too.
            _files = new(Canonical, references);
            Canonical = Print(new(_files.Root, _files.Names, isNormalized: false));
        }
    }

    public string Canonical { get; }

    public string Normalized
    {
        get
        {
            // Java sends text, and skips map entries if it normalizes. Clients with descriptors never do.
            var text = Print(
                new(_files.Root, _files.Names, isNormalized: true) { CountsMapEntries = _isDescriptor });
            _ = new ProtoFiles(text, _references);    // as for the canonical text
            return text;
        }
    }

    public string LookupKey(bool normalizes) =>
        Key(normalizes, countsMapEntries: _isDescriptor || !normalizes);

    /// <summary>Consumers count the messages of the stored text, however the producer has found it.</summary>
    public string StoredKey(bool normalizes) => Key(normalizes, countsMapEntries: true);

    public string? Formatted(string format) =>
        format == "serialized" ? WithLinkedOptions().Root.ToByteString().ToBase64() : null;

    public IReadOnlyList<string> ReasonsNotToRead(IParsedSchema writer) =>
        new ProtoEvolution().Reasons(_files.Descriptor, ((ParsedProtobuf)writer)._files.Descriptor);

    public void Decode(ReadOnlyMemory<byte> body, DecodedJson output)
    {
        var input = new PayloadCursor(body);
        new ProtoDecoder(output).Read(ReadMessageType(input), [new() { Bytes = input.Rest }], FieldPath.Root);
    }

    /// <summary>Reads data without indexes. Its writer may have had more fields than this schema.</summary>
    public Action<ReadOnlyMemory<byte>, DecodedJson> BareDecoder(string? messageName)
    {
        var message = Find(messageName);
        return (data, output) => new ProtoDecoder(output) { KeepsUnknownFields = true }
            .Read(message, [new() { Bytes = data }], FieldPath.Root);
    }

    public ValueShape ShapeOf(ReadOnlyMemory<byte> body) =>
        ProtoShapes.Of(body.IsEmpty ? Find(null) : ReadMessageType(new PayloadCursor(body)));

    public Action<JsonElement, MemoryStream, WorkBudget> Encoder(string? messageName)
    {
        var message = Find(messageName);
        var indexes = new List<int>();
        for (var at = message; at is not null; at = at.ContainingType)
        {
            indexes.Insert(0, at.Index);
        }
        indexes = indexes is [0] ? indexes : [indexes.Count, .. indexes];
        var prefix = ProtoValues.Bytes(output => indexes.ForEach(output.WriteSInt32));
        return (value, output, budget) =>
        {
            output.Write(prefix);
            output.Write(new ProtoEncoder(_files.Symbols, budget).Encode(message, value, FieldPath.Root));
        };
    }

    private MessageDescriptor ReadMessageType(PayloadCursor input)
    {
        var count = input.ZigZag(FieldPath.Root);
        var message = At(_files.Descriptor.MessageTypes, count <= 0 ? count : input.ZigZag(FieldPath.Root));
        for (; count > 1; count--)
        {
            message = At(message.NestedTypes, input.ZigZag(FieldPath.Root));
        }
        return message;
    }

    private MessageDescriptor Find(string? name)
    {
        var all = Flatten(_files.Descriptor.MessageTypes).ToList();
        var similar = all.FindAll(it => it.FullName.EndsWith($".{name}", StringComparison.Ordinal));
        return all.Find(it => name is null || it.FullName == name.TrimStart('.'))
            ?? (similar is [var only] ? only : throw new SchemaCodecException(all is []
                ? "the schema has no message"
                : $"the message '{name}' is not one of {SchemaJson.List(all.Select(it => it.FullName))}"));

        static IEnumerable<MessageDescriptor> Flatten(IList<MessageDescriptor> messages) => messages
            .Where(static it => !it.IsMapEntry).SelectMany(static it => Flatten(it.NestedTypes).Prepend(it));
    }

    /// <summary>An index that names a map entry comes from a client that counts them otherwise.</summary>
    private static MessageDescriptor At(IList<MessageDescriptor> messages, long index)
    {
        var found = messages.ElementAtOrDefault(int.CreateSaturating(index));
        if (found is { IsMapEntry: true })
        {
            var declared = messages.Where(static it => !it.IsMapEntry).ToList();
            found = declared is [var only] ? only : declared.ElementAtOrDefault((int)index);
        }
        return found ?? throw new SchemaCodecException($"the schema has no message with the index {index}");
    }

    private string Key(bool normalizes, bool countsMapEntries)
    {
        var files = WithLinkedOptions();
        return Print(
            new(files.Root, files.Names, normalizes) { IsLookupKey =
                true, CountsMapEntries = countsMapEntries });
    }

    /// <summary>Links a copy, because the stored text keeps custom options as they were written.</summary>
    private ProtoFiles WithLinkedOptions()
    {
        var files = new ProtoFiles(Canonical, _references);
        new ProtoOptionLinker(files.Symbols).Link(files.Root);
        return files;
    }

    private static string Print(ProtoPrinter printer)
    {
        try
        {
            return printer.Print();
        }
        catch (SchemaCodecException error)
        {
            throw new InvalidSchemaException($"an option of the descriptor is invalid: {error.Message}");
        }
    }
}
