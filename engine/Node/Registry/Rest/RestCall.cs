using System.Collections.Generic;
using System.Linq;
using System.Text.Json;
using System.Text.Json.Nodes;
using Testbed.Client;
using Testbed.Foundation;

namespace Testbed.Node.Registry;

/// <summary>One attempt to decide a request: the state that it sees, and its records.</summary>
internal sealed record RestCall(
    RegistryState State, RestTarget Target, SubjectAccess Access, SchemaChecks Checks, MemoryBudget Memory)
{
    public List<RegistryRecord> Records { get; } = [];

    /// <summary>Set if no context has the requested id under the subject that the request names.</summary>
    public bool IsFallback { get; set; }

    /// <summary>Whether the request also asks for soft-deleted versions.</summary>
    public bool WithDeleted => Target.Has("deleted") || Target.Has("deletedOnly");

    /// <summary>Validates a subject of the path, follows its alias, and requires a permission.</summary>
    public string Subject(string given, AclOperation operation = AclOperation.Describe)
    {
        var subject = RestTarget.Valid(State.Unaliased(Target.Qualified(given)));
        Access.Require(operation, subject);
        return subject;
    }

    /// <summary>Returns at least one version, in ascending order.</summary>
    public IEnumerable<StoredSchema> Versions(string subject, bool withDeleted) =>
        State.Versions(subject, withDeleted).Any()
            ? State.Versions(subject, withDeleted)
            : throw new RestException(RestError.SubjectNotFound, $"Subject '{subject}' not found.");

    public StoredSchema Version(string subject, string given, bool withDeleted)
    {
        var number = RestTarget.Version(given);
        var versions = Versions(subject, withDeleted);
        return number is null ? versions.Last()
            : State.Find(subject, number.Value) is { } found && (withDeleted || !found.IsDeleted) ? found
            : throw new RestException(RestError.VersionNotFound, $"Version {number} not found.");
    }

    /// <summary>Returns the schema in the format that the request asks for.</summary>
    public SchemaContent Formatted(StoredSchema schema) =>
        Target["format"] is { } format && Checks.Parse(State, schema).Formatted(format) is { } text
            ? schema.Content with { Text = text }
            : schema.Content;

    public JsonObject Describe(StoredSchema schema) =>
        Describe(schema, schema.Heading()).With("deleted", schema.IsDeleted ? true : null);

    /// <summary>Adds the fields that each response with a schema has.</summary>
    public JsonObject Describe(StoredSchema schema, JsonObject heading) => Formatted(schema).AddTo(heading
        .With("guid", schema.Guid.ToString())
        .With("ts", schema.TimestampMs)
        .With("schemaType", schema.Content.Type));

    public void RequireWritable(string subject)
    {
        var mode = State.PolicyOf(subject).Mode;
        if (mode is not (RegistryModes.ReadWrite or RegistryModes.Import))
        {
            var name = subject == RegistryState.Global ? "The registry" : $"Subject '{subject}'";
            throw new RestException(
                RestError.NotPermitted, $"{name} is in mode {mode}. Set the mode READWRITE to change it.");
        }
    }

    /// <summary>Adds a record that makes the state larger.</summary>
    public void Grow(RegistryRecord record)
    {
        if (State.SizeBytes > RegistryLimits.WritableBytes(Memory))
        {
            throw new RestException(
                RestError.NotPermitted,
                $"The registry takes {State.SizeBytes} bytes, which is above {Memory.Origin}. Delete schemas "
                    + "permanently, or give the brokers more memory.");
        }
        Records.Add(record);
    }

    /// <summary>
    /// Call before the records of versions are replaced. Removes the overruled records with their ids, which
    /// would otherwise take over the ids when compaction removes the records that have overruled them.
    /// </summary>
    public void RemoveRivals(List<StoredSchema> versions)
    {
        var ids = versions.Select(static it => (it.Context, it.Id)).ToHashSet();
        foreach (var rival in State.Overruled.Values.Where(it => ids.Contains((it.Context, it.Id))))
        {
            Records.Add(RegistryRecord.Tombstone(rival));
            if (State.Find(rival.Subject, rival.Version) is { } valid)
            {
                Records.Add(RegistryRecord.Of(valid));
            }
        }
    }

    /// <summary>Refuses fields of missing features. Empty ones pass, because clients send them.</summary>
    public static void Refuse(JsonElement body, params string[] names)
    {
        if (names.FirstOrDefault(it => body.Content(it) is not null) is { } name)
        {
            throw RestException.NotBuilt($"the field {name}");
        }
    }
}
