using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Wire;

namespace Testbed.Node.Registry;

/// <summary>
/// Parses the schema of one request, the candidate, and compares it with stored versions. It keeps its
/// results between attempts. Otherwise a large schema would lose every race against small ones.
/// </summary>
internal sealed class SchemaChecks(IReadOnlyList<ISchemaFormat> formats)
{
    private readonly Dictionary<(long Offset, Guid Schema, string Level), List<string>> _reasons = [];
    private List<ReferencedSchema> _references = [];
    private (string Type, string Text) _source;
    private IParsedSchema? _candidate;

    /// <summary>Confluent's registry lists Avro last, and tests of its clients compare the order.</summary>
    public IEnumerable<string> Types =>
        formats.Select(static it => it.Name).OrderBy(static name => name == "AVRO");

    /// <summary>Returns the text and references as they would be stored. Call it first.</summary>
    public SchemaContent Prepare(RegistryState state, string subject, SchemaContent given, bool normalizes)
    {
        var format = FormatOf(given);

        // The first reference with a name wins, so the checks must see the order that will be stored.
        given = given with { References = InStoredOrder(given.References, normalizes) };
        var references = ReferenceWalk.Resolve(state, subject, given);

        // A request without a text stands for the latest version, which may change between two attempts.
        if (_candidate is null || _source != (given.Type, given.Text)
            || !references.SequenceEqual(_references))
        {
            _reasons.Clear();
            _candidate = format.Parse(given.Text, references);
            _source = (given.Type, given.Text);
            _references = references;
        }
        return new(given.Type, normalizes ? _candidate.Normalized : _candidate.Canonical, given.References);
    }

    /// <inheritdoc cref="IParsedSchema.ValidateAsNew"/>
    public void ValidateAsNew() => _candidate!.ValidateAsNew();

    public IParsedSchema Parse(RegistryState state, StoredSchema stored)
    {
        try
        {
            var references = ReferenceWalk.Resolve(state, stored.Subject, stored.Content);
            return FormatOf(stored.Content).Parse(stored.Content.Text, references);
        }
        catch (InvalidSchemaException error)
        {
            throw new InvalidSchemaException($"the stored {stored} cannot be used: {error.Message}");
        }
    }

    /// <summary>
    /// Returns the last of the versions that equals the candidate, or null. A version with the same text
    /// wins over one in another spelling. A candidate without references may have them inlined.
    /// </summary>
    public StoredSchema? FindEqual(
        RegistryState state, IEnumerable<StoredSchema> versions, SchemaContent candidate, bool normalizes)
    {
        var ofType = versions.Where(it => it.Content.Type == candidate.Type).ToList();
        var references = InStoredOrder(candidate.References, normalizes);
        Guid? key = null;
        return ofType.FindLast(it => it.Content.HasTextOf(candidate)) ?? ofType.FindLast(IsSpelling);

        bool IsSpelling(StoredSchema it) =>
            (references is [] || references.SequenceEqual(InStoredOrder(it.Content.References, normalizes)))
            && (key ??= Fingerprint(_candidate!.LookupKey(normalizes))) == (normalizes
                ? it.Parsed.Normalized ??= KeyOf(state, it, normalizes)
                : it.Parsed.Canonical ??= KeyOf(state, it, normalizes));
    }

    /// <summary>Returns why the candidate may not follow these versions, which are ascending.</summary>
    public List<string> Reasons(
        RegistryState state, SchemaContent candidate, IEnumerable<StoredSchema> versions, string level)
    {
        var count = level == "NONE" ? 0
            : level.EndsWith("_TRANSITIVE", StringComparison.Ordinal) ? int.MaxValue
            : 1;
        return [.. versions.Reverse().Take(count).SelectMany(Against).Take(RegistryLimits.Reasons)];

        List<string> Against(StoredSchema old)
        {
            var key = (old.Offset, old.Fingerprint, level);
            return old.Content.Type != candidate.Type
                ? [$"The new schema is {candidate.Type}, but version {old.Version} is {old.Content.Type}"]
                : _reasons[key] = _reasons.GetValueOrDefault(key) ?? Compare(Parse(state, old), old, level);
        }
    }

    private static IReadOnlyList<StoredReference> InStoredOrder(
        IReadOnlyList<StoredReference> references, bool normalizes) =>
        normalizes
            ? [.. references.Distinct().OrderBy(static it => it.Name, StringComparer.Ordinal)]
            : references;

    private static Guid Fingerprint(string key) => new SchemaContent("", key, []).Fingerprint();

    private List<string> Compare(IParsedSchema parsed, StoredSchema old, string level)
    {
        var direction = level.Split('_')[0];
        var backward = direction == "FORWARD" ? [] : _candidate!.ReasonsNotToRead(parsed);
        var forward = direction == "BACKWARD" ? [] : parsed.ReasonsNotToRead(_candidate!);
        return
        [
            .. backward.Select(it => $"The new schema cannot read data of version {old.Version}: {it}"),
            .. forward.Select(it => $"Version {old.Version} cannot read data of the new schema: {it}"),
        ];
    }

    private Guid KeyOf(RegistryState state, StoredSchema stored, bool normalizes)
    {
        try
        {
            return Fingerprint(Parse(state, stored).StoredKey(normalizes));
        }
        catch (InvalidSchemaException)
        {
            return stored.Fingerprint;    // an invalid schema equals no valid one
        }
    }

    private ISchemaFormat FormatOf(SchemaContent schema) =>
        formats.FirstOrDefault(it => it.Name == schema.Type) ?? throw new InvalidSchemaException(
            $"the schemaType {ErrorText.Short(schema.Type)} is unknown; use {string.Join(", ", Types)}");
}
