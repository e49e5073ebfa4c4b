using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using System.Text.Json.Nodes;
using Testbed.Node.Controller;
using Testbed.Node.Registry;

namespace Testbed.Sim.Oracles;

/// <summary>States the registration, the lookup and the compatibility check of a schema.</summary>
internal sealed class RegistrationContract(ModelCall call, string subject)
{
    private readonly ModelRegistry _state = call.State;
    private readonly string _context = ModelRegistry.ContextOf(subject);
    private readonly List<ModelSchema> _live = call.State.Versions(subject);
    private readonly ModelMetadata _given = ModelMetadata.Of(call.Body["metadata"]);
    private readonly int? _id = (int?)call.Body["id"] is > 0 and var id ? id : null;
    private readonly int? _version = (int?)call.Body["version"] is > 0 and var version ? version : null;

    private bool HasMetadata => call.Body["metadata"] is not null;

    private bool Normalizes => call.Has("normalize") || (bool?)_state.Inherited(subject, "normalize") == true;

    private ModelMetadata Merged => field ??= Configured("defaultMetadata")
        .Below(HasMetadata ? _given : _live.LastOrDefault()?.Content.Metadata)
        .Below(Configured("overrideMetadata"));

    private int NextVersion =>
        (_state.Versions(subject, withDeleted: true).LastOrDefault()?.Version ?? 0) + 1;

    public JsonObject Register()
    {
        var isImport = _state.ModeOf(subject) == "IMPORT";
        var candidate = Candidate(mayReferToDeleted: isImport);
        var fitting = _live.FindAll(it => it.Id == (_id ?? it.Id) && it.Version == (_version ?? it.Version));
        ModelSchema? schema = null;
        if (isImport || (Configured("defaultMetadata").IsEmpty && Configured("overrideMetadata").IsEmpty))
        {
            schema = FindEqual(Having(_given, fitting), candidate);
        }
        if (!isImport || !HasMetadata)
        {
            schema ??= FindEqual(Having(Merged, fitting), candidate);
        }
        if (schema is null)
        {
            call.RequireWritable(subject);
            schema = isImport ? Import(candidate) : Evolve(candidate);
            call.Next = _state.With(schema);
        }
        return call.Describe(schema);
    }

    public JsonObject LookUp()
    {
        var versions = call.Versions(subject, call.WithDeleted);
        var candidate = Candidate(mayReferToDeleted: true);
        return call.Describe(FindEqual(Having(_given, versions), candidate)
            ?? FindEqual(Having(Merged, versions), candidate)
            ?? FindEqual(_given.IsEmpty ? versions : [], candidate)
            ?? throw new ModelRefusal(RestError.SchemaNotFound));
    }

    public JsonObject Check(string? version)
    {
        var versions = version is null ? _live : [.. _live.TakeLast(1)];
        if (version is not null && ModelCall.NumberOf(version) is { } number)
        {
            versions = _live.FindAll(it => it.Version == number);
            ModelCall.Require(versions is not [], RestError.VersionNotFound);
        }
        var count = 1;
        try
        {
            count = CountConflicts(Candidate(mayReferToDeleted: false), versions);
        }
        catch (InvalidSchemaException) when (call.Has("verbose"))
        {
            // The only message says why the schema is invalid.
        }
        return new JsonObject { ["is_compatible"] = count == 0 }
            .With("messages", call.Has("verbose") ? count : null);
    }

    private ModelSchema Evolve(ModelDefinition candidate)
    {
        ModelCall.Require(_id is null && (_version ?? NextVersion) == NextVersion, RestError.NotPermitted);
        ModelCall.Require(CountConflicts(candidate, _live) == 0, RestError.Incompatible);
        var isNumbered = _version is not null || Merged[ModelMetadata.VersionProperty] is not null;
        var metadata = isNumbered ? Merged.Numbered(NextVersion) : Merged;
        var content =
            new ModelDefinition(candidate.Text, candidate.References, metadata.IsEmpty ? null : metadata);
        var same = _state.Schemas.FindLast(it => it.Context == _context && $"{it.Content}" == $"{content}");
        return same is not null
            ? same with { Subject = subject, Version = NextVersion, IsDeleted = false }
            : new(subject, NextVersion, _state.HighestIds.Find(_context) + 1, content);
    }

    private ModelSchema Import(ModelDefinition candidate)
    {
        var (id, version) = (_id ?? throw new ModelRefusal(RestError.NotPermitted), _version ?? NextVersion);
        ModelCall.Require((_state.Find(subject, version)?.Id ?? id) == id, RestError.NotPermitted);
        if (_state.WithId(_context, id) is [.., var holder])
        {
            ModelCall.Require(
                FindEqual(Having(_given, [holder]), candidate) is not null, RestError.NotPermitted);
            return holder with { Subject = subject, Version = version, IsDeleted = false };
        }
        var guid = (string?)call.Body["guid"];
        var content = new ModelDefinition(candidate.Text, candidate.References, HasMetadata ? _given : null);
        return new(subject, version, id, content)
        {
            GivenGuid = guid is null || _state.Schemas.Exists(it => it.HasGuid(guid)) ? null : guid,
        };
    }

    /// <summary>Returns the text and the references as they would be stored.</summary>
    private ModelDefinition Candidate(bool mayReferToDeleted)
    {
        var given = _live.LastOrDefault()?.Content;
        if ((string?)call.Body["schema"] is { } text)
        {
            var references = (call.Body["references"]?.AsArray() ?? []).Select(static it =>
                new ModelReference((string)it!["name"]!, (string)it["subject"]!, (int)it["version"]!));
            given = new(text, [.. references], metadata: null);
        }
        else if (!HasMetadata || given is null)
        {
            throw new InvalidSchemaException("it is empty");
        }
        ImmutableArray<ModelReference> pinned =
            [.. given.References.Select(it => Pin(it, mayReferToDeleted))];
        var parsed = call.Parse(subject, new(given.Text, pinned, metadata: null));
        return new(Normalizes ? parsed.Normalized : parsed.Canonical, InOrder(pinned), metadata: null);
    }

    private ModelReference Pin(ModelReference reference, bool mayBeDeleted)
    {
        var name = ModelCall.Valid(ModelRegistry.Qualify(reference.Subject, _context));
        ModelCall.Require(call.MaySee(name), RestError.Forbidden);
        var target = reference.Version == -1
            ? _state.Versions(name).LastOrDefault()
            : _state.Versions(name, mayBeDeleted).Find(it => it.Version == reference.Version);
        return new(
            reference.Name,
            _context is "" ? name : reference.Subject,
            target?.Version ?? throw new InvalidSchemaException("a reference is missing"));
    }

    private int CountConflicts(ModelDefinition candidate, List<ModelSchema> versions)
    {
        var parsed = call.Parse(subject, candidate);
        if ((bool?)_state.Inherited(subject, "validateNewSchemas") != false
            && FindEqual(_live, candidate) is null)
        {
            parsed.ValidateAsNew();
        }
        if ((string?)_state.Inherited(subject, "compatibilityGroup") is { } group)
        {
            versions = versions.FindAll(it => it.Content.Metadata?[group] == Merged[group]);
        }
        var level = _state.LevelOf(subject).Split('_');
        var earlier = versions.TakeLast(level is [_, "TRANSITIVE"] ? versions.Count : 1)
            .Select(it => call.Parse(subject, it.Content));
        return earlier.Sum(it =>
            (level[0] is "BACKWARD" or "FULL" ? parsed.ReasonsNotToRead(it).Count : 0)
            + (level[0] is "FORWARD" or "FULL" ? it.ReasonsNotToRead(parsed).Count : 0));
    }

    /// <summary>The same text wins over another spelling, which may also leave out the references.</summary>
    private ModelSchema? FindEqual(List<ModelSchema> versions, ModelDefinition candidate) =>
        versions.FindLast(it => it.Content.HasTextOf(candidate)) ?? versions.FindLast(it =>
            (candidate.References is [] || candidate.References.SequenceEqual(InOrder(it.Content.References)))
            && candidate.Text
                == (Normalizes ? call.Parse(it.Subject, it.Content).Normalized : it.Content.Text));

    private List<ModelSchema> Having(ModelMetadata wanted, List<ModelSchema> versions) =>
        versions.FindAll(it => wanted.IsLike(it.Content.Metadata)
            && (_given[ModelMetadata.VersionProperty] is not { } number
                || number == (it.Content.Metadata?[ModelMetadata.VersionProperty] ?? $"{it.Version}")));

    private ImmutableArray<ModelReference> InOrder(ImmutableArray<ModelReference> references) => Normalizes
        ? [.. references.Distinct().OrderBy(static it => it.Name, StringComparer.Ordinal)]
        : references;

    /// <summary>Metadata comes only from the nearest config.</summary>
    private ModelMetadata Configured(string name) => ModelMetadata.Of(
        JsonNode.Parse(_state.ConfigsOver(subject).FirstOrDefault()?.Find(name) ?? "null"));
}
