using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>Writes the bytes of Connect's JsonConverter, because they choose a key's partition.</summary>
internal sealed class ConnectJson(ConnectSettings settings)
{
    private static readonly Regex Special = Regexes.Of(@"[""\\\x00-\x1F\uD800-\uDFFF]");

    private readonly bool _hasSchemas = settings.Flag("schemas.enable", true);
    private readonly bool _usesDefaults = settings.Flag("replace.null.with.default", true);
    private readonly bool _hasNumbers = settings.OneOf("decimal.format", "base64", "numeric") == "numeric";

    public byte[] Write(ConnectValue value) => Encoding.UTF8.GetBytes(_hasSchemas
        ? Members(("schema", Schema(value.Schema)), ("payload", Payload(value.Validated())))
        : Payload(value.Validated()));

    /// <summary>Leaves out the members whose JSON is null.</summary>
    private static string Members(params IEnumerable<(string Name, string? Json)> members) => "{"
        + string.Join(',', members.Where(static one => one.Json is not null)
            .Select(static one => $"{Quoted(one.Name)}:{one.Json}"))
        + "}";

    private static string? Quoted(string? text) =>
        text is null ? null : $"\"{Special.Replace(text, Escape)}\"";

    private static string Escape(Match match) => match.Value[0] switch
    {
        '"' or '\\' => $"\\{match.Value}",
        '\b' => @"\b",
        '\f' => @"\f",
        '\n' => @"\n",
        '\r' => @"\r",
        '\t' => @"\t",
        var other => $"\\u{(int)other:X4}",
    };

    private static string Items(IEnumerable<string> items) => $"[{string.Join(',', items)}]";

    private string Payload(ConnectValue value) => (_usesDefaults ? value.OrDefault() : value).Content switch
    {
        object[] when value.Schema.Items is not null => Items(value.Items.Select(Payload)),
        object[] => Members(value.Fields.Select(one => (one.Name, (string?)Payload(one.Value)))),
        string text => Quoted(text)!,
        byte[] bytes => $"\"{Convert.ToBase64String(bytes)}\"",
        ScaledNumber number when !_hasNumbers => $"\"{Convert.ToBase64String(number.Bytes)}\"",
        double number when !double.IsFinite(number) => $"\"{JavaText.OfScalar(number)}\"",
        float number when !float.IsFinite(number) => $"\"{JavaText.OfScalar(number)}\"",
        var content => JavaText.OfScalar(content),
    };

    private string Schema(ConnectSchema schema, string? field = null) => Members(
        ("type", Quoted(schema.Type)),
        ("fields", schema.Fields is { } all ? Items(all.Select(one => Schema(one.Schema, one.Name))) : null),
        ("items", schema.Items is { } items ? Schema(items) : null),
        ("optional", JavaText.OfScalar(schema.IsOptional)),
        ("name", Quoted(schema.Name)),
        ("version", schema.Version is { } version ? $"{version}" : null),
        ("doc", Quoted(schema.Doc)),
        ("parameters", schema.Parameters is []
            ? null
            : Members(schema.Parameters.Select(static one => (one.Name, Quoted(one.Value))))),
        ("default", schema.Default is null ? null : Payload(schema.Of(schema.Default))),
        ("field", Quoted(field)));
}
