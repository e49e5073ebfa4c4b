using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Testbed.Client;
using Testbed.Foundation;

namespace Testbed.Node.Registry;

/// <summary>Decides the requests that bring a schema: registration, lookup and compatibility check.</summary>
internal sealed class RegistrationRules(RestCall call, string subject, JsonElement body)
{
    private readonly RegistryState _state = call.State;
    private readonly string _context = QualifiedSubject.Parse(subject).Context;
    private readonly SubjectPolicy _policy = call.State.PolicyOf(subject);
    private readonly MetadataRules _metadata = new(call.State, subject, body);

    // Clients send 0 or -1 for a number that they do not have.
    private readonly int? _givenId = body.Number("id") is > 0 and var id ? id : null;
    private readonly int? _givenVersion = body.Number("version") is > 0 and var version ? version : null;

    private bool Normalizes => call.Target.Has("normalize") || _policy.Flag("normalize") == true;

    /// <summary>Writes nothing if the subject has the schema, so it also works in read-only modes.</summary>
    public JsonObject Register()
    {
        var isImport = _policy.Mode == RegistryModes.Import;
        var candidate = Candidate(mayReferToDeleted: isImport);
        var fitting = _state.Versions(subject)
            .Where(it => it.Id == (_givenId ?? it.Id) && it.Version == (_givenVersion ?? it.Version));
        var schema = isImport || !_metadata.IsConfigured
            ? FindEqual(_metadata.Having(_metadata.Given, fitting), candidate)
            : null;
        schema ??= isImport && _metadata.IsGiven
            ? null
            : FindEqual(_metadata.Having(_metadata.Merged, fitting), candidate);
        return call.Describe(schema ?? Add(candidate, isImport));
    }

    public JsonObject LookUp()
    {
        var owner = _state.OwnerOf(subject, call.WithDeleted);
        if (new RegistrationRules(call, owner, body).Find() is { } found)
        {
            return call.Describe(found);
        }
        _ = call.Versions(owner, call.WithDeleted);
        throw new RestException(RestError.SchemaNotFound, $"Schema not found in '{subject}'.");
    }

    /// <summary>Checks against one version or, for null, against those that a registration checks.</summary>
    public JsonObject Check(string? version)
    {
        var isVerbose = call.Target.Has("verbose");
        var versions = version is null ? _state.Versions(subject)
            : RestTarget.Version(version) is not { } number ? _state.Versions(subject).TakeLast(1)
            : _state.Find(subject, number) is { IsDeleted: false } one ? [one]
            : throw new RestException(RestError.VersionNotFound, $"Version {number} not found.");
        List<string> reasons;
        try
        {
            reasons = Reasons(Candidate(mayReferToDeleted: false), versions);
        }
        catch (InvalidSchemaException error) when (isVerbose)
        {
            reasons = [RegistryResponse.InvalidSchema + error.Message];
        }
        return new JsonObject { ["is_compatible"] = reasons is [] }
            .With("messages", isVerbose ? reasons.ToJson(static it => it) : null);
    }

    private static void RequireSmall(string text)
    {
        if (Encoding.UTF8.GetByteCount(text) is > RegistryLimits.SchemaBytes and var size)
        {
            throw new RestException(
                RestError.SchemaTooLarge,
                $"The schema has {size} bytes, and the limit is {RegistryLimits.SchemaBytes}. Split it into "
                    + "schemas with references.");
        }
    }

    private static RestException NotPermitted(string message) => new(RestError.NotPermitted, message);

    private static int After(int last, string name) =>
        last < int.MaxValue ? last + 1 : throw NotPermitted($"No {name} is left above {last}.");

    private StoredSchema? Find()
    {
        if (_state.Versions(subject, call.WithDeleted).ToList() is not [_, ..] versions)
        {
            return null;
        }
        var candidate = Candidate(mayReferToDeleted: true);
        var asksForAny = _metadata.Given.ToText() is null;
        return FindEqual(_metadata.Having(_metadata.Given, versions), candidate)
            ?? FindEqual(_metadata.Having(_metadata.Merged, versions), candidate)
            ?? (asksForAny ? FindEqual(_metadata.WithGivenRules(versions), candidate) : null);
    }

    /// <summary>A request with metadata alone stands for the text of the latest version.</summary>
    private SchemaContent Candidate(bool mayReferToDeleted)
    {
        RestCall.Refuse(body, "schemaTagsToAdd", "schemaTagsToRemove", "propagateSchemaTags");
        var given = !string.IsNullOrWhiteSpace(body.Text("schema")) ? SchemaContent.Read(body)
            : _metadata.IsGiven && _state.Versions(subject).LastOrDefault() is { } latest ? latest.Content
            : throw new InvalidSchemaException("it is empty; send its text as a string in the field schema");
        RequireSmall(given.Text);
        var references = given.References.Select(it => Pinned(it, mayReferToDeleted)).ToList();
        return call.Checks.Prepare(_state, subject, given with { References = references }, Normalizes);
    }

    /// <summary>Replaces version -1 by the latest version, so that the schema keeps its meaning.</summary>
    private StoredReference Pinned(StoredReference reference, bool mayBeDeleted)
    {
        var name = RestTarget.Valid(reference.SubjectFrom(subject));
        call.Access.Require(AclOperation.Describe, name);
        var target = reference.Version == -1
            ? _state.Versions(name).LastOrDefault()
            : _state.Find(name, reference.Version);
        return target is not null && (mayBeDeleted || !target.IsDeleted)
            ? new StoredReference(reference.Name, _context is "" ? name : reference.Subject, target.Version)
            : throw ReferenceWalk.Missing(reference);
    }

    private List<string> Reasons(SchemaContent candidate, IEnumerable<StoredSchema> versions)
    {
        if (_policy.Flag("validateNewSchemas") != false
            && FindEqual(_state.Versions(subject), candidate) is null)
        {
            call.Checks.ValidateAsNew();
        }
        var reasons = call.Checks.Reasons(_state, candidate, _metadata.InGroup(versions), _policy.Level);
        return reasons is not [] && _policy.Text("compatibilityPolicy") == "LENIENT"
            ? [.. reasons, "Testbed checks the compatibilityPolicy LENIENT as STRICT"]
            : reasons;
    }

    private StoredSchema Add(SchemaContent candidate, bool isImport)
    {
        call.RequireWritable(subject);
        RestCall.Refuse(body, "ruleSet");
        var schema = isImport ? Import(candidate) : Evolve(candidate);
        RequireSmall(schema.Content.Text + schema.Content.Metadata);

        // Replay would overrule a record that gives an id another text.
        var holder = _state.ById[(_context, schema.Id)].Min ?? schema;
        Invariant.Assert(holder.Content.Text == schema.Content.Text);
        Invariant.Assert((_state.Find(subject, schema.Version) ?? schema).Id == schema.Id);
        Invariant.Assert(!schema.IsDeleted);
        if (!_state.ContextAt(_context).IsListed)
        {
            call.Grow(RegistryRecord.Context(_context, exists: true));
        }
        if (_state.Find(subject, schema.Version) is { } replaced)
        {
            call.RemoveRivals([replaced]);
        }
        call.Grow(RegistryRecord.Of(schema));
        return schema;
    }

    private StoredSchema Evolve(SchemaContent candidate)
    {
        var version = NextVersion();
        if (_givenId is not null || (_givenVersion ?? version) != version)
        {
            throw NotPermitted($"Subject '{subject}' is not in mode IMPORT. Leave out id and version.");
        }
        candidate = candidate with { Metadata = _metadata.OfNewVersion(version, _givenVersion is not null) };
        if (Reasons(candidate, _state.Versions(subject)) is [_, ..] reasons)
        {
            // Clients match the first words.
            throw new RestException(
                RestError.Incompatible,
                $"Schema being registered is incompatible with an earlier schema for subject \"{subject}\", "
                    + $"whose level is {_policy.Level}. "
                    + $"{string.Join(". ", reasons.Select(static it => it.TrimEnd('.')))}.");
        }

        // The guid leaves out the type, and does not separate the parts of the metadata.
        var same = _state.ByGuid[ConfluentGuid.Of(candidate)].Reverse().FirstOrDefault(it =>
            it.Context == _context && it.Content.HasTextOf(candidate)
            && SchemaMetadata.Parse(it.Content.Metadata).ToText() == candidate.Metadata);
        return same is null
            ? new StoredSchema(subject, version, After(_state.ContextAt(_context).HighestId, "id"), candidate)
            : Sharing(same, version);
    }

    private StoredSchema Import(SchemaContent candidate)
    {
        var id = _givenId ?? throw NotPermitted(
            $"Subject '{subject}' is in mode IMPORT. Give the schema's id, or set the mode READWRITE.");
        var version = _givenVersion ?? NextVersion();
        if (_state.Find(subject, version) is { } taken && taken.Id != id)
        {
            throw NotPermitted($"The {taken} has id {taken.Id}. Delete it permanently, or use another.");
        }
        if (_state.ById[(_context, id)].Max is { } holder)
        {
            var same = FindEqual(_metadata.Having(_metadata.Given, [holder]), candidate);
            return Sharing(same ?? throw NotPermitted($"Id {id} already names another schema."), version);
        }

        // Empty metadata gives another guid than none.
        var metadata = _metadata.IsGiven ? _metadata.Given.ToText() ?? "{}" : null;
        var hasGuid = Guid.TryParse(body.Text("guid"), out var guid) && _state.ByGuid[guid].IsEmpty;
        return new StoredSchema(subject, version, id, candidate with { Metadata = metadata })
        {
            ForeignGuid = hasGuid ? guid : null,
        };
    }

    private StoredSchema Sharing(StoredSchema same, int version) =>
        same with { Subject = subject, Version = version, IsDeleted = false, TimestampMs = null };

    private int NextVersion() =>
        After(_state.Versions(subject, withDeleted: true).LastOrDefault()?.Version ?? 0, "version");

    private StoredSchema? FindEqual(IEnumerable<StoredSchema> versions, SchemaContent candidate) =>
        call.Checks.FindEqual(_state, versions, candidate, Normalizes);
}
