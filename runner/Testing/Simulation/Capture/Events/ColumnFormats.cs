using System;
using System.Globalization;
using System.Linq;
using System.Numerics;
using System.Text;
using System.Text.RegularExpressions;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>Maps PostgreSQL's types as the section "Data type mappings" of Debezium's manual says.</summary>
internal sealed class ColumnFormats(ConnectSettings settings)
{
    private const string Own = "io.debezium.data.";
    private const int ModifierBase = 4;
    private const int MoneyScale = 2;

    private static readonly CultureInfo Plain = CultureInfo.InvariantCulture;
    private static readonly Regex Escaped = Regexes.Of(@"\\(.)");
    private static readonly Regex Item = Regexes.Of("""
        "(?<text>(?:[^"\\]|\\.)*)"|(?<text>[^,]+)
        """);

    private readonly TimeFormats _times = new(settings);
    private readonly string _decimals =
        settings.OneOf("decimal.handling.mode", "precise", "double", "string");
    private readonly string _binaries =
        settings.OneOf("binary.handling.mode", "bytes", "base64", "base64-url-safe", "hex");

    private readonly bool _hasUnknownTypes = settings.Flag("include.unknown.datatypes", false);
    private readonly string _placeholder = settings.Text("unavailable.value.placeholder")
        ?? settings.Text("toasted.value.placeholder") ?? "__debezium_unavailable_value";

    /// <summary>Returns null for a column that Debezium leaves out, because it lacks the type.</summary>
    public ConnectValue? ValueOf(ColumnShape column, DecodedValue? value)
    {
        try
        {
            if (Of(column.Type) is not { } format)
            {
                return null;
            }
            var schema = format.SchemaOf(column);
            return schema.Of(value switch
            {
                { IsOmitted: true } => Placeholder(schema),
                { Text: { } text } => format.Parse(text),
                _ => column.IsRequired ? schema.Default ?? format.Parse(format.Zero) : null,
            });
        }
        catch (FormatException error)
        {
            throw new NotSupportedException(
                $"CaptureChanges cannot publish the column {column.Name} of the "
                    + $"type {column.Type.Name}. {error.Message} Leave it out with column.exclude.list.",
                error);
        }
    }

    private static ColumnFormat Text(ConnectSchema schema) => new(schema, "", static one => one);

    private static ColumnFormat Integer(string type) =>
        new(new(type), "0", static one => long.Parse(one, Plain));

    private static object?[] Items(string text, ColumnFormat element) => text is ['{', not '{', ..]
        ?
        [
            .. Item.Matches(text[1..^1]).Select(one => one.Value == "NULL"
                ? null
                : element.Parse(Escaped.Replace(one.Groups["text"].Value, "$1"))),
        ]
        : throw new FormatException("The array has several dimensions, or bounds of its own.");

    private static byte[] Bits(string text) => text.Contains('1')
        ? BigInteger.Parse($"0{text}", NumberStyles.BinaryNumber, Plain).ToByteArray(isUnsigned: true)
        : [];

    private ColumnFormat? Of(ColumnType type) => type.Name switch
    {
        _ when type.Labels is { } labels => Text(ConnectSchema.Text.Named($"{Own}Enum", ("allowed", labels))),
        "_money" or "_name" or "_interval" or "_varbit" or "_xml" or "_point" => null,
        _ when type.Element is { } element => ArrayOf(element),
        "bool" => new(new("boolean"), "f", static one => one is "t" or "true"),
        "bit" or "varbit" when type.Modifier == 1 => new(new("boolean"), "0", static one => one == "1"),
        "bit" or "varbit" => new(
            ConnectSchema.Bytes.Named($"{Own}Bits", ("length", $"{type.Modifier & int.MaxValue}")),
            "0",
            Bits),
        "int2" => Integer("int16"),
        "int4" => Integer("int32"),
        "int8" or "oid" => Integer("int64"),
        "float4" => new(new("float"), "0", static one => float.Parse(one, Plain)),
        "float8" => new(new("double"), "0", static one => double.Parse(one, Plain)),
        "numeric" when type.Modifier < 0 => Number(scale: null),
        "numeric" => Number(
            (type.Modifier - ModifierBase) & ushort.MaxValue,
            ("connect.decimal.precision", $"{type.Modifier >> 16}")),
        "money" when Number(MoneyScale) is var number =>
            number with { Parse = one => number.Parse(one.Replace("$", "").Replace(",", "")) },
        "text" or "varchar" or "bpchar" or "char" or "name" or "citext" or "inet" or "cidr" or "macaddr"
            or "macaddr8" or "int4range" or "int8range" or "numrange" or "tsrange" or "tstzrange"
            or "daterange" or "isbn" => Text(ConnectSchema.Text),
        "json" or "jsonb" => Text(ConnectSchema.Text.Named($"{Own}Json")),
        "uuid" => Text(ConnectSchema.Text.Named($"{Own}Uuid")),
        "xml" => Text(ConnectSchema.Text.Named($"{Own}Xml")),
        "ltree" => Text(ConnectSchema.Text.Named($"{Own}Ltree")),
        "bytea" => Binary(static one => Convert.FromHexString(one.Replace(@"\x", ""))),
        "hstore" or "point" or "geometry" or "geography" or "vector" or "halfvec" or "sparsevec" =>
            throw new FormatException("Testbed has not built that type."),
        _ => _times.Of(type) ?? (_hasUnknownTypes ? Binary(Encoding.UTF8.GetBytes) : null),
    };

    private ColumnFormat? ArrayOf(ColumnType type) => Of(type) is { } element
        ? new(
            ConnectSchema.ArrayOf(element.Schema with { IsOptional = type.Labels is null }),
            "{}",
            text => Items(text, element))
        : null;

    private ColumnFormat Number(int? scale, params (string, string)[] parameters) => (_decimals, scale) switch
    {
        ("double", _) => new(new("double"), "0", static one => double.Parse(one, Plain)),
        ("string", _) => new(ConnectSchema.Text, "0", one => one switch
        {
            "NaN" => "NAN",
            "Infinity" => "POSITIVE_INFINITY",
            "-Infinity" => "NEGATIVE_INFINITY",
            _ => $"{ScaledNumber.Parse(one, scale ?? 0)}",
        }),
        (_, { } digits) => new(
            ConnectSchema.Bytes
                .Named("org.apache.kafka.connect.data.Decimal", [("scale", $"{digits}"), .. parameters]),
            "0",
            one => ScaledNumber.Parse(one, digits)),
        _ => new(
            ConnectSchema.Struct(null, ("scale", ConnectSchema.Int), ("value", ConnectSchema.Bytes))
                .Named($"{Own}VariableScaleDecimal") with { Doc = "Variable scaled decimal" },
            "0",
            static one =>
            {
                var number = ScaledNumber.Parse(one, 0).WithoutZeros();
                return new object[] { (long)number.Scale, number.Bytes };
            }),
    };

    private ColumnFormat Binary(Func<string, byte[]> parse) =>
        new(_binaries == "bytes" ? ConnectSchema.Bytes : ConnectSchema.Text, "", one => _binaries switch
        {
            "bytes" => parse(one),
            "hex" => Convert.ToHexStringLower(parse(one)),
            "base64" => Convert.ToBase64String(parse(one)),
            _ => Convert.ToBase64String(parse(one)).Replace('+', '-').Replace('/', '_'),
        });

    private object Placeholder(ConnectSchema schema)
    {
        var bytes = _placeholder.Split(':', 2) is ["hex", var digits]
            ? Convert.FromHexString(digits)
            : Encoding.UTF8.GetBytes(_placeholder);
        return schema switch
        {
            { Type: "string", Name: not $"{Own}Uuid" } => Encoding.UTF8.GetString(bytes),
            { Type: "bytes", Name: null } => bytes,
            { Items.Type: "int32" or "int64" } => bytes.Select(static one => (object)(long)one).ToArray(),
            { Items: { } items } => new[] { Placeholder(items) },
            _ => throw new FormatException("Its unchanged large values need REPLICA IDENTITY FULL."),
        };
    }
}
