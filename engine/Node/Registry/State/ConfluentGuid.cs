using System;
using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Text.Json;
using Testbed.Client;

namespace Testbed.Node.Registry;

/// <summary>Computes the guid that Confluent's registry gives a schema. Records carry it.</summary>
/// <remarks>
/// It is the MD5 of these parts, without separators. Absent metadata or rules also omit their byte 1.
/// <code>
///   text | each reference: name, subject, version (4 bytes, big-endian) | 1, metadata | 1, rules
/// </code>
/// </remarks>
internal static class ConfluentGuid
{
    private const string Present = "\u0001";

    public static Guid Of(SchemaContent schema)
    {
        var bytes = new ArrayBufferWriter<byte>();
        Add(schema.Text);
        foreach (var reference in schema.References)
        {
            Add(reference.Name + reference.Subject);
            BinaryPrimitives.WriteInt32BigEndian(bytes.GetSpan(sizeof(int)), reference.Version);
            bytes.Advance(sizeof(int));
        }
        Add(schema.Metadata is null ? "" : Present + TextOf(SchemaMetadata.Parse(schema.Metadata)));
        Add(schema.RuleSet is null ? "" : Present + TextOfRules(schema.RuleSet));
        return new Guid(Digest.Md5.Hash(bytes.WrittenSpan), bigEndian: true);

        void Add(string text) => bytes.Write(Encoding.UTF8.GetBytes(text));
    }

    /// <summary>Returns the same text for each spelling of a rule set, and "" for no rules.</summary>
    public static string TextOfRules(string? ruleSet)
    {
        var json = JsonElement.Parse(ruleSet ?? "{}");
        string[] lists = ["migrationRules", "domainRules", "encodingRules"];
        var rules = lists.SelectMany(it => json.Items(it));
        return string.Concat(rules.Select(TextOfRule)) + json.Text("enableAt");
    }

    private static string TextOf(SchemaMetadata metadata) =>
        string.Concat(metadata.Tags.Select(static it => it.Key + string.Concat(it.Value)))
        + TextOf(metadata.Properties)
        + string.Concat(metadata.Sensitive);

    private static string TextOfRule(JsonElement rule) =>
        rule.Text("name") + rule.Text("doc")
        + (rule.Text("kind") ?? "TRANSFORM") + (rule.Text("mode") ?? "WRITEREAD") + rule.Text("type")
        + string.Concat(rule.Texts("tags")) + TextOf(rule.TextMap("params"))
        + rule.Text("expr") + rule.Text("onSuccess") + rule.Text("onFailure")
        + (rule.Flag("disabled") == true ? Present : "");

    private static string TextOf(IEnumerable<KeyValuePair<string, string>> pairs) =>
        string.Concat(pairs.Select(static it => it.Key + it.Value));
}
