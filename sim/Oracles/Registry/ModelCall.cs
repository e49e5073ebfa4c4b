using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text.Json.Nodes;
using Testbed.Client;
using Testbed.Node.Authorization;
using Testbed.Node.Registry;

namespace Testbed.Sim.Oracles;

/// <summary>One request to a <see cref="ModelRegistry"/>, with the steps that all routes share.</summary>
internal sealed class ModelCall
{
    private readonly RegistryRequest _request;
    private readonly Authorizer? _acls;
    private readonly List<string[]> _query;

    public ModelCall(ModelRegistry state, RegistryRequest request, Authorizer? acls)
    {
        State = state;
        _request = request;
        _acls = acls;
        var halves = request.Target.Split('?');
        _query = halves is [_, var query] ? [.. query.Split('&').Select(static it => it.Split('='))] : [];
        Path = [.. halves[0][1..].Split('/').Select(static it => Uri.UnescapeDataString(it))];
        if (Path is ["contexts", var context, _, ..])
        {
            Context = PrefixOf(context);
            Path = Path[2..];
        }
    }

    public ModelRegistry State { get; }

    /// <summary>The state that the request must store; null if it must write nothing.</summary>
    public ModelRegistry? Next { get; set; }

    /// <summary>Set if no context has the requested id under the requested subject.</summary>
    public bool IsFallback { get; set; }

    public string[] Path { get; }

    /// <summary>The context of a path that starts with /contexts/NAME; otherwise null.</summary>
    public string? Context { get; }

    public JsonNode Body => field ??= JsonNode.Parse(_request.Body)!;

    public bool WithDeleted => Has("deleted") || Has("deletedOnly");

    public string? this[string name] => All(name).FirstOrDefault(static it => it is not "");

    public static string PrefixOf(string context) => context is "." ? "" : $":{context}:";

    public static void Require(bool holds, RestError otherwise)
    {
        if (!holds)
        {
            throw new ModelRefusal(otherwise);
        }
    }

    public static string Valid(string subject)
    {
        var name = ModelRegistry.NameOf(subject);
        var isReserved = name.StartsWith("__testbed.highest-id.", StringComparison.Ordinal)
            || ModelRegistry.ContextOf(subject) == ModelRegistry.Root;
        Require(name is not "" && !isReserved, RestError.InvalidSubject);
        return subject;
    }

    /// <summary>Returns null for the latest version.</summary>
    public static int? NumberOf(string version)
    {
        if (version is "latest" or "-1")
        {
            return null;
        }
        var isNumber = int.TryParse(version, CultureInfo.InvariantCulture, out var number);
        Require(isNumber && number > 0, RestError.InvalidVersion);
        return number;
    }

    public IEnumerable<string> All(string name) => _query.Where(it => it[0] == name).Select(it => it[1]);

    public bool Has(string flag) => this[flag] == "true";

    public string Qualified(string given) => given.StartsWith(":*:", StringComparison.Ordinal)
        ? given[3..]
        : ModelRegistry.Qualify(given, Context ?? "");

    /// <summary>Returns the subject that a segment of the path stands for.</summary>
    public string Subject(string given, AclOperation operation = AclOperation.Describe)
    {
        var subject = Valid(State.Unaliased(Qualified(given)));
        Require(Allows(operation, subject), RestError.Forbidden);
        return subject;
    }

    public bool Allows(AclOperation operation, string subject)
    {
        if (_request.Who is not { } who || _acls is null)
        {
            return true;
        }
        return ModelRegistry.NameOf(subject).Split('-') switch
        {
            [""] => _acls.Allows(who, operation, AclResource.Cluster, Acl.ClusterName),
            [.. var topic, "key" or "value"] =>
                _acls.Allows(who, operation, AclResource.Topic, string.Join('-', topic)),
            var topic => _acls.Allows(who, operation, AclResource.Topic, string.Join('-', topic)),
        };
    }

    public bool MaySee(string subject) => Allows(AclOperation.Describe, subject);

    public void RequireWritable(string subject) =>
        Require(State.ModeOf(subject) is "READWRITE" or "IMPORT", RestError.NotPermitted);

    public List<ModelSchema> Versions(string subject, bool withDeleted)
    {
        var versions = State.Versions(subject, withDeleted);
        Require(versions is not [], RestError.SubjectNotFound);
        return versions;
    }

    public ModelSchema Version(string subject, string given, bool withDeleted)
    {
        var number = NumberOf(given);
        return Versions(subject, withDeleted).FindLast(it => it.Version == (number ?? it.Version))
            ?? throw new ModelRefusal(RestError.VersionNotFound);
    }

    public JsonArray Page<T>(IEnumerable<T> items, Func<T, JsonNode> convert)
    {
        var limit = int.Parse(this["limit"] ?? "-1", CultureInfo.InvariantCulture);
        var rest = items.Skip(int.Parse(this["offset"] ?? "0", CultureInfo.InvariantCulture));
        return [.. rest.Take(limit < 0 ? int.MaxValue : limit).Select(convert)];
    }

    /// <summary>
    /// Parses a schema with its direct and indirect references. The first use of a name counts.
    /// </summary>
    public IParsedSchema Parse(string subject, ModelDefinition content)
    {
        var (names, found) = (new HashSet<string>(), new List<ReferencedSchema>());
        Visit(subject, content);
        return new FieldListFormat().Parse(content.Text, found);

        void Visit(string referrer, ModelDefinition schema)
        {
            foreach (var (name, given, version) in schema.References.Where(it => names.Add(it.Name)))
            {
                var target =
                    State.Find(ModelRegistry.Qualify(given, ModelRegistry.ContextOf(referrer)), version)!;
                Visit(target.Subject, target.Content);
                found.Add(new(name, target.Content.Text));
            }
        }
    }

    public string TextOf(ModelSchema schema) =>
        Parse(schema.Subject, schema.Content).Formatted(this["format"] ?? "") ?? schema.Content.Text;

    /// <summary>Returns the fields that a request for an id gets.</summary>
    public JsonObject Content(ModelSchema schema)
    {
        var json = new JsonObject
        {
            ["subject"] = schema.Subject,
            ["version"] = schema.Version,
            ["guid"] = schema.Guid,
            ["schemaType"] = "AVRO",
            ["schema"] = TextOf(schema),
        };
        if (schema.Content.References is [_, ..] references)
        {
            json["references"] = references.ToJson(static it => it.ToJson());
        }
        return json.With("metadata", schema.Content.Metadata?.ToJson());
    }

    public JsonObject Describe(ModelSchema schema) =>
        Content(schema).With("id", schema.Id).With("deleted", schema.IsDeleted ? true : null);
}

/// <summary>Ends a <see cref="ModelCall"/> with an error.</summary>
internal sealed class ModelRefusal(RestError error) : Exception
{
    public RestError Error => error;
}
