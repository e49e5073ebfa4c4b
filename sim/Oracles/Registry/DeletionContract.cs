using System.Collections.Generic;
using System.Linq;
using System.Text.Json.Nodes;
using Testbed.Client;
using Testbed.Node.Registry;

namespace Testbed.Sim.Oracles;

/// <summary>States the deletions of versions, subjects and contexts.</summary>
internal sealed class DeletionContract(ModelCall call)
{
    private readonly ModelRegistry _state = call.State;
    private readonly bool _isPermanent = call.Has("permanent");

    public JsonNode Context(string context)
    {
        ModelCall.Require(call.Allows(AclOperation.AlterConfigs, ""), RestError.Forbidden);
        ModelCall.Require(context is not "", RestError.NotPermitted);
        ModelCall.Require(!_state.Schemas.Exists(it => it.Context == context), RestError.ContextNotEmpty);
        if (_state.Contexts.Contains(context))
        {
            call.RequireWritable(context);
            call.Next = _state with { Contexts = _state.Contexts.Remove(context) };
        }
        return "";
    }

    public JsonNode Subject(string name)
    {
        var all = call.Versions(call.Subject(name, AclOperation.Delete), withDeleted: true);
        var live = all.FindAll(static it => !it.IsDeleted);
        if (_isPermanent)
        {
            ModelCall.Require(live is [], RestError.SubjectNotSoftDeleted);
            Remove(all);
            return all.ToJson(static it => it.Version);
        }
        ModelCall.Require(live is not [], RestError.SubjectSoftDeleted);
        RequireDeletable(live);
        call.Next = _state with
        {
            Schemas = _state.Schemas.ConvertAll(it => live.Contains(it) ? it with { IsDeleted = true } : it),
        };
        return live.ToJson(static it => it.Version);
    }

    public JsonNode Version(string name, string version)
    {
        var subject = call.Subject(name, AclOperation.Delete);
        var schema = call.Version(subject, version, _isPermanent || ModelCall.NumberOf(version) is not null);
        if (_isPermanent)
        {
            ModelCall.Require(schema.IsDeleted, RestError.VersionNotSoftDeleted);
            Remove([schema]);
            return schema.Version;
        }
        ModelCall.Require(!schema.IsDeleted, RestError.VersionSoftDeleted);
        RequireDeletable([schema]);
        call.Next = _state.With(schema with { IsDeleted = true });
        return schema.Version;
    }

    /// <summary>The config and the mode of a subject go with its last version.</summary>
    private void Remove(List<ModelSchema> versions)
    {
        RequireDeletable(versions);
        var subject = versions[0].Subject;
        call.Next = _state with { Schemas = _state.Schemas.RemoveRange(versions) };
        if (call.Next.Versions(subject, withDeleted: true) is [])
        {
            call.Next = call.Next with
            {
                Configs = _state.Configs.Remove(subject),
                Modes = _state.Modes.Remove(subject),
            };
        }
    }

    private void RequireDeletable(List<ModelSchema> versions)
    {
        call.RequireWritable(versions[0].Subject);
        var staying = _state.Schemas.Where(it => !versions.Contains(it) && (_isPermanent || !it.IsDeleted));
        ModelCall.Require(!staying.Any(it => versions.Exists(it.RefersTo)), RestError.StillReferenced);
    }
}
