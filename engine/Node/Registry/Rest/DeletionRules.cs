using System.Collections.Generic;
using System.Linq;
using System.Text.Json.Nodes;
using Testbed.Foundation;

namespace Testbed.Node.Registry;

/// <summary>Decides deletions. A version must be soft-deleted before it is deleted permanently.</summary>
internal sealed class DeletionRules(RestCall call, string subject)
{
    private const string Again = "was soft deleted. Set permanent=true to delete it permanently.";
    private const string SoftFirst = "must be soft deleted first. Repeat the request without permanent=true.";

    private readonly RegistryState _state = call.State;
    private readonly bool _isPermanent = call.Target.Has("permanent");

    public JsonArray DeleteSubject()
    {
        var all = call.Versions(subject, withDeleted: true).ToList();
        var live = all.FindAll(static it => !it.IsDeleted);
        if (_isPermanent != (live is []))
        {
            throw _isPermanent
                ? new RestException(RestError.SubjectNotSoftDeleted, $"Subject '{subject}' {SoftFirst}")
                : new RestException(RestError.SubjectSoftDeleted, $"Subject '{subject}' {Again}");
        }
        var versions = _isPermanent ? all : live;
        Delete(versions, RegistryRecord.SubjectDeletion(subject, all[^1].Version));
        return versions.ToJson(static it => it.Version);
    }

    public JsonNode DeleteVersion(string given)
    {
        var schema = call.Version(subject, given, _isPermanent || RestTarget.Version(given) is not null);
        if (_isPermanent != schema.IsDeleted)
        {
            throw _isPermanent
                ? new RestException(RestError.VersionNotSoftDeleted, $"The {schema} {SoftFirst}")
                : new RestException(RestError.VersionSoftDeleted, $"The {schema} {Again}");
        }
        Delete([schema], RegistryRecord.Of(schema with { IsDeleted = true }));
        return schema.Version;
    }

    private void Delete(List<StoredSchema> versions, RegistryRecord softDeletion)
    {
        Invariant.Assert(versions.Count > 0);
        Invariant.Assert(versions.TrueForAll(it => it.IsDeleted == _isPermanent));
        call.RequireWritable(subject);
        RequireUnreferenced(versions);
        call.RemoveRivals(versions);
        if (!_isPermanent)
        {
            call.Records.Add(softDeletion);
            return;
        }
        call.Records.AddRange(RegistryRecord.MarkHighestId(_state, versions[0].Context));
        call.Records.AddRange(versions.Select(RegistryRecord.Tombstone));
        var isLast = versions.Count == _state.Versions(subject, withDeleted: true).Count();
        if (isLast && _state.Configs.ContainsKey(subject))
        {
            call.Records.Add(RegistryRecord.Config(subject, null));
        }
        if (isLast && _state.Modes.ContainsKey(subject))
        {
            call.Records.Add(RegistryRecord.Mode(subject, null));
        }
    }

    /// <summary>
    /// A soft-deleted referrer prevents a permanent deletion. Its id is still served, and would change its
    /// meaning if another schema got the number of the deleted version.
    /// </summary>
    private void RequireUnreferenced(List<StoredSchema> versions)
    {
        var leaving = versions.Select(static it => it.Offset).ToHashSet();
        foreach (var schema in versions)
        {
            var referrer = _state.Referrers[(subject, schema.Version)]
                .FirstOrDefault(it => (_isPermanent || !it.IsDeleted) && !leaving.Contains(it.Offset));
            if (referrer is not null)
            {
                var name = call.Access.MaySee(referrer.Subject) ? $"{referrer}" : $"schema {referrer.Id}";
                throw new RestException(
                    RestError.StillReferenced,
                    $"The {schema} is referenced by {name}. Delete that schema "
                        + (_isPermanent ? "permanently first." : "first."));
            }
        }
    }
}
