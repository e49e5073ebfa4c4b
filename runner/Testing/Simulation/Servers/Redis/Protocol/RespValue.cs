using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>A value of Redis's protocol RESP. Its text is Latin-1, which keeps each byte.</summary>
/// <remarks>
/// <code>
/// + - : _ , # (    type | text | CRLF
/// $ = !            type | length | CRLF | text | CRLF    the length -1 is null
/// * ~ > %          type | count | CRLF | items           the count -1 is null; a map counts pairs
/// </code>
/// </remarks>
/// <param name="Type">The first byte.</param>
/// <param name="Text">The text of a single value.</param>
/// <param name="Items">The items of a collection. In a map, keys and values alternate.</param>
internal sealed record RespValue(char Type, string? Text, RespValue[]? Items = null)
{
    private const char SeveralType = ' ';
    private const string BulkTypes = "$=!";
    private const string CollectionTypes = "*~>%";

    public static RespValue Ok { get; } = Status("OK");

    public static RespValue Null { get; } = new('$', null);

    public static RespValue NullArray { get; } = new('*', null);

    public static RespValue SyntaxError { get; } = Error("ERR syntax error");

    public static RespValue NotAnInteger { get; } = Error("ERR value is not an integer or out of range");

    public bool IsError => Type is '-' or '!';

    public bool IsNull => Type == '_' || (Text is null && Items is null);

    public long Number => long.Parse(Text!, CultureInfo.InvariantCulture);

    /// <summary>The items; empty for a null or a single value.</summary>
    public RespValue[] List => Items ?? [];

    public static RespValue Status(string text) => new('+', text);

    public static RespValue Error(string text) => new('-', text.Replace('\r', ' ').Replace('\n', ' '));

    public static RespValue Of(string? text) => new('$', text);

    public static RespValue Of(long number) => new(':', RedisWords.Of(number));

    public static RespValue Array(params IEnumerable<RespValue> items) => new('*', null, [.. items]);

    public static RespValue Strings(params IEnumerable<string> texts) => Array(texts.Select(Of));

    public static RespValue Push(params IEnumerable<RespValue> items) => new('>', null, [.. items]);

    /// <summary>Values that follow one another, as the responses to one SUBSCRIBE do.</summary>
    public static RespValue Several(IEnumerable<RespValue> values) => new(SeveralType, null, [.. values]);

    /// <summary>Takes the first value, or returns null if it is incomplete.</summary>
    /// <exception cref="IOException">The bytes are not RESP.</exception>
    public static RespValue? Take(ByteQueue bytes)
    {
        var at = 0;
        var value = Read(bytes.Span, ref at);
        bytes.Take(value is null ? 0 : at);
        return value;
    }

    /// <summary>Returns the value of a field, in a map or in its flat form of RESP2.</summary>
    public RespValue? Field(string name) => List.Chunk(2).FirstOrDefault(pair => pair[0].Text == name)?[1];

    /// <summary>Returns a map in which the field, if it exists, has this value.</summary>
    public RespValue WithField(string name, RespValue value) => this with
    {
        Items = [.. List.Select((item, at) => at % 2 == 1 && List[at - 1].Text == name ? value : item)],
    };

    public RespValue WithItems(IEnumerable<RespValue> items) => this with { Items = [.. items] };

    /// <summary>Removes this part from all texts.</summary>
    public RespValue Without(string part) =>
        new(Type, Text?.Replace(part, ""), Items?.Select(item => item.Without(part)).ToArray());

    /// <summary>Converts the types that the client's version of the protocol does not have.</summary>
    public string Encode(bool isResp3)
    {
        var text = new StringBuilder();
        Write(text, isResp3);
        return text.ToString();
    }

    public byte[] ToBytes(bool isResp3) => Encoding.Latin1.GetBytes(Encode(isResp3));

    private static RespValue? Read(ReadOnlySpan<byte> bytes, ref int at)
    {
        var length = bytes[at..].IndexOf("\r\n"u8);
        if (length < 0)
        {
            return null;
        }
        var type = (char)bytes[at];
        var line = length > 0 ? Encoding.Latin1.GetString(bytes.Slice(at + 1, length - 1)) : "";
        at += length + 2;
        if ("+-:_,#(".Contains(type))
        {
            return new(type, line);
        }
        var isBulk = BulkTypes.Contains(type);
        if (!(isBulk || CollectionTypes.Contains(type))
            || !int.TryParse(line, CultureInfo.InvariantCulture, out var count))
        {
            throw new IOException("the bytes are not in Redis's protocol RESP");
        }
        if (count < 0)
        {
            return new(type, null);
        }
        if (!isBulk)
        {
            return ReadItems(bytes, ref at, type == '%' ? 2L * count : count) is { } items
                ? new(type, null, items)
                : null;
        }
        if (bytes.Length - at - 2 < count)
        {
            return null;
        }
        at += count + 2;
        return new(type, Encoding.Latin1.GetString(bytes.Slice(at - count - 2, count)));
    }

    private static RespValue[]? ReadItems(ReadOnlySpan<byte> bytes, ref int at, long count)
    {
        List<RespValue> items = [];
        while (items.Count < count && Read(bytes, ref at) is { } item)
        {
            items.Add(item);
        }
        return items.Count == count ? [.. items] : null;
    }

    private void Write(StringBuilder text, bool isResp3)
    {
        if (IsNull)
        {
            text.Append(isResp3 ? "_\r\n" : Type == '*' ? "*-1\r\n" : "$-1\r\n");
        }
        else if (Items is not null)
        {
            var count = isResp3 && Type == '%' ? Items.Length / 2 : Items.Length;
            text.Append(Type == SeveralType ? "" : $"{(isResp3 ? Type : '*')}{RedisWords.Of(count)}\r\n");
            System.Array.ForEach(Items, item => item.Write(text, isResp3));
        }
        else if (Type == '=' && !isResp3)
        {
            Of(Text!["txt:".Length..]).Write(text, isResp3);
        }
        else
        {
            var length = BulkTypes.Contains(Type) ? RedisWords.Of(Text!.Length) + "\r\n" : "";
            text.Append(Type).Append(length).Append(Text).Append("\r\n");
        }
    }
}
