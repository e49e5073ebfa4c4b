using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using System.Text.Json;
using Testbed.Foundation;

namespace Testbed.Node.Registry;

/// <summary>
/// The content of the registry's topic up to some offset. It is immutable, so that another thread can decide
/// a request while the shard reads further records.
/// </summary>
internal sealed record RegistryState
{
    /// <summary>Stands for the subject of the default context's config and mode.</summary>
    public const string Global = "";

    /// <summary>By prefix. A deleted context keeps its entry, so that its ids are not used again.</summary>
    public ImmutableSortedDictionary<string, SchemaContext> Contexts { get; private init; } =
        TextOrder.Empty<SchemaContext>().Add(Global, new(IsListed: true));

    /// <summary>The name of the resource, such as a topic, for the key of each ASSOC record.</summary>
    public ImmutableSortedDictionary<string, string> Associations { get; private init; } =
        TextOrder.Empty<string>();

    /// <summary>The versions that are in the topic, but whose id already named another schema.</summary>
    public ImmutableSortedDictionary<(string, int), StoredSchema> Overruled { get; private init; } =
        ImmutableSortedDictionary.Create<(string, int), StoredSchema>(TextOrder.Before<int>());

    public long SizeBytes { get; private init; }

    /// <summary>The values of the CONFIG records, by subject.</summary>
    public ImmutableSortedDictionary<string, string> Configs { get; private init; } =
        TextOrder.Empty<string>();

    public ImmutableSortedDictionary<string, string> Modes { get; private init; } = TextOrder.Empty<string>();

    /// <summary>The other spellings of a record's key that the topic has. Each needs a tombstone.</summary>
    public ImmutableSortedDictionary<string, string[]> Spellings { get; init; } = TextOrder.Empty<string[]>();

    /// <summary>The versions with a context and an id. They all have the same text.</summary>
    public VersionIndex<(string, int)> ById { get; private init; } = new(TextOrder.Before<int>());

    /// <summary>Has each version under all its guids.</summary>
    public VersionIndex<Guid> ByGuid { get; private init; } = new(null);

    /// <summary>The versions that refer to a subject and version.</summary>
    public VersionIndex<(string, int)> Referrers { get; private init; } = new(TextOrder.Before<int>());

    public IEnumerable<string> Subjects => BySubject.Keys;

    private ImmutableSortedDictionary<string, ImmutableSortedDictionary<int, StoredSchema>> BySubject
    {
        get;
        init;
    } = TextOrder.Empty<ImmutableSortedDictionary<int, StoredSchema>>();

    public StoredSchema? Find(string subject, int version) => At(Of(subject), version);

    /// <summary>Returns the versions in ascending order.</summary>
    public IEnumerable<StoredSchema> Versions(string subject, bool withDeleted = false) =>
        Of(subject).Values.Where(it => withDeleted || !it.IsDeleted);

    /// <summary>Returns the subjects of a context, or the one subject.</summary>
    public IEnumerable<string> SubjectsUnder(string scope)
    {
        var parsed = QualifiedSubject.Parse(scope);
        return parsed.Name is "" ? Subjects.Where(parsed.Covers) : [parsed.ToString()];
    }

    /// <summary>Returns where a read looks for a subject. One without a context may be in any.</summary>
    public IEnumerable<string> Namesakes(string subject) => QualifiedSubject.Parse(subject).Context is ""
        ? Contexts.Keys.Select(it => it + subject)
        : [subject];

    /// <summary>
    /// Returns the first namesake with versions. An id from a later one could mean another schema to readers.
    /// </summary>
    public string OwnerOf(string subject, bool withDeleted) =>
        Namesakes(subject).FirstOrDefault(it => Versions(it, withDeleted).Any(), subject);

    /// <summary>Returns the subject that an alias stands for, or else the subject itself.</summary>
    public string Unaliased(string subject) => ConfigOf(subject).Text("alias") is { Length: > 0 } target
        ? QualifiedSubject.Resolve(target, subject)
        : subject;

    public SchemaContext ContextAt(string context) => At(Contexts, context);

    public SubjectPolicy PolicyOf(string subject) => new(this, subject);

    public JsonElement ConfigOf(string subject) =>
        JsonElement.Parse(At(Configs, subject) ?? "{}");

    public RegistryState With(StoredSchema schema) =>
        Without(schema.Subject, schema.Version).Indexed(schema, isPresent: true)
            .WithContext(schema.Context, ContextAt(schema.Context).Using(schema.Id) with { IsListed = true });

    public RegistryState Without(string subject, int version) =>
        Find(subject, version) is { } schema ? Indexed(schema, isPresent: false) : this;

    public RegistryState WithConfig(string subject, string? json) =>
        this with { Configs = Set(Configs, subject, json, out var growth), SizeBytes = SizeBytes + growth };

    public RegistryState WithMode(string subject, string? mode) =>
        this with { Modes = Set(Modes, subject, mode, out var growth), SizeBytes = SizeBytes + growth };

    public RegistryState WithAssociation(string key, string? resource) => this with
    {
        Associations = Set(Associations, key, resource, out var growth),
        SizeBytes = SizeBytes + growth,
    };

    public RegistryState WithContext(string prefix, SchemaContext context)
    {
        Invariant.Assert(context.HighestId >= ContextAt(prefix).HighestId);
        Invariant.Assert(context.MarkedId <= context.HighestId);
        var growth = Contexts.ContainsKey(prefix) ? 0 : MemoryBudget.EntryBytes + (2L * prefix.Length);
        return this with { Contexts = Contexts.SetItem(prefix, context), SizeBytes = SizeBytes + growth };
    }

    public RegistryState WithOverruled((string Subject, int Version) key, StoredSchema? schema) => this with
    {
        Overruled = schema is null ? Overruled.Remove(key) : Overruled.SetItem(key, schema),
        SizeBytes = SizeBytes + (schema?.SizeBytes ?? 0) - (At(Overruled, key)?.SizeBytes ?? 0),
    };

    private static TValue? At<TKey, TValue>(ImmutableSortedDictionary<TKey, TValue> map, TKey key)
        where TKey : notnull => map.TryGetValue(key, out var value) ? value : default;

    private static ImmutableSortedDictionary<string, string> Set(
        ImmutableSortedDictionary<string, string> map, string key, string? value, out long growthBytes)
    {
        growthBytes = SizeOf(value) - SizeOf(At(map, key));
        return value is null ? map.Remove(key) : map.SetItem(key, value);

        long SizeOf(string? it) => it is null ? 0 : MemoryBudget.EntryBytes + (2L * (key.Length + it.Length));
    }

    private ImmutableSortedDictionary<int, StoredSchema> Of(string subject) =>
        At(BySubject, subject) ?? ImmutableSortedDictionary<int, StoredSchema>.Empty;

    private RegistryState Indexed(StoredSchema schema, bool isPresent)
    {
        var subject = schema.Subject;
        Invariant.Assert(Of(subject).ContainsKey(schema.Version) != isPresent);
        Invariant.Assert(ById[(schema.Context, schema.Id)].Contains(schema) != isPresent);
        Invariant.Assert(isPresent || SizeBytes >= schema.SizeBytes);
        var versions = isPresent
            ? Of(subject).Add(schema.Version, schema)
            : Of(subject).Remove(schema.Version);
        return this with
        {
            BySubject = versions.IsEmpty ? BySubject.Remove(subject) : BySubject.SetItem(subject, versions),
            ById = ById.With((schema.Context, schema.Id), schema, isPresent),
            ByGuid = schema.AllGuids.Aggregate(ByGuid, (index, it) => index.With(it, schema, isPresent)),
            Referrers = schema.Content.References.Aggregate(
                Referrers,
                (index, it) => index.With((it.SubjectFrom(subject), it.Version), schema, isPresent)),
            SizeBytes = SizeBytes + (isPresent ? schema.SizeBytes : -schema.SizeBytes),
        };
    }
}

/// <summary>A namespace of subjects and ids.</summary>
/// <param name="HighestId">The highest id that was ever used, also by a permanently deleted schema.</param>
/// <param name="MarkedId">The id of the record that keeps the highest id; 0 if there is none.</param>
/// <param name="IsListed">False before the context's first record, and after its deletion.</param>
internal readonly record struct SchemaContext(int HighestId = 0, int MarkedId = 0, bool IsListed = false)
{
    public SchemaContext Using(int id) => this with { HighestId = Math.Max(HighestId, id) };
}

/// <summary>The modes of a subject or of the whole registry.</summary>
internal static class RegistryModes
{
    public const string ReadWrite = "READWRITE";
    public const string ReadOnly = "READONLY";
    public const string ReadOnlyOverride = "READONLY_OVERRIDE";
    public const string Import = "IMPORT";
    public const string Choices = $"{ReadWrite}, {ReadOnly}, {ReadOnlyOverride}, {Import}";
}
