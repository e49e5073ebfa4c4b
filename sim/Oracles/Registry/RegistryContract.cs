using System.Text.Json.Nodes;
using Testbed.Client;
using Testbed.Node.Authorization;
using Testbed.Node.Registry;

namespace Testbed.Sim.Oracles;

/// <summary>Gives the right response to each route of the registry, and the state after it.</summary>
internal static class RegistryContract
{
    public static RegistryVerdict Decide(ModelRegistry state, RegistryRequest request, Authorizer? acls)
    {
        var call = new ModelCall(state, request, acls);
        try
        {
            var body = request.Method == "GET" ? Read(call) : Change(request.Method, call);
            ModelCall.Require(call.Next is null || request.ReadOnlyBy is null, RestError.Forbidden);
            return new(Error: null, body, call.Next)
            {
                MayBeStale = request.Method == "GET" && NamesOneSchema(call) && !call.IsFallback,
            };
        }
        catch (ModelRefusal refusal)
        {
            return new(refusal.Error, Body: null, Next: null);
        }
        catch (InvalidSchemaException)
        {
            return new(RestError.InvalidSchema, Body: null, Next: null);
        }
    }

    private static bool NamesOneSchema(ModelCall call) => call.Path
        is ["schemas", "ids" or "guids", _]
        or ["schemas", "ids", _, "schema"]
        or ["subjects", _, "versions", not ("latest" or "-1")];

    private static JsonNode Read(ModelCall call) => call.Path switch
    {
        ["config" or "mode", ..] => new PolicyContract(call, "GET").Serve(),
        ["contexts"] => new ListingContract(call).Contexts(),
        ["subjects"] => new ListingContract(call).Subjects(),
        ["schemas"] => new ListingContract(call).Schemas(),
        ["subjects", var name, "versions"] => new ListingContract(call).Versions(name),
        ["subjects", var name, "metadata"] => new ListingContract(call).WithMetadata(name),
        ["subjects", var name, "versions", var one] => call.Describe(Version(call, name, one)),
        ["subjects", var name, "versions", var one, "schema"] => call.TextOf(Version(call, name, one)),
        ["subjects", var name, "versions", var one, "referencedby"] =>
            new ListingContract(call).Referrers(name, one),
        ["schemas", "ids", var id] => new IdContract(call).SchemaOfId(id),
        ["schemas", "ids", var id, "schema"] => call.TextOf(new IdContract(call).Find(id)),
        ["schemas", "ids", var id, "subjects"] => new ListingContract(call).SubjectsOf(id),
        ["schemas", "ids", var id, "versions"] => new ListingContract(call).VersionsOf(id),
        ["schemas", "guids", var guid] => new IdContract(call).SchemaOfGuid(guid),
        ["schemas", "guids", var guid, "ids"] => new IdContract(call).IdsOfGuid(guid),
        ["schemas", "types"] => new JsonArray((JsonNode)"AVRO"),
        _ => throw new ModelRefusal(RestError.NoRoute),
    };

    private static JsonNode Change(string method, ModelCall call) => (method, call.Path) switch
    {
        (_, ["config" or "mode", ..]) => new PolicyContract(call, method).Serve(),
        ("POST", ["subjects", var name, "versions"]) =>
            new RegistrationContract(call, call.Subject(name, AclOperation.Write)).Register(),
        ("POST", ["subjects", var name]) =>
            new RegistrationContract(call, call.State.OwnerOf(call.Subject(name), call.WithDeleted)).LookUp(),
        ("POST", ["compatibility", "subjects", var name, "versions"]) =>
            new RegistrationContract(call, call.Subject(name)).Check(version: null),
        ("POST", ["compatibility", "subjects", var name, "versions", var one]) =>
            new RegistrationContract(call, call.Subject(name)).Check(one),
        ("DELETE", ["contexts", var name]) => new DeletionContract(call).Context(ModelCall.PrefixOf(name)),
        ("DELETE", ["subjects", var name]) => new DeletionContract(call).Subject(name),
        ("DELETE", ["subjects", var name, "versions", var one]) =>
            new DeletionContract(call).Version(name, one),
        _ => throw new ModelRefusal(RestError.WrongMethod),
    };

    private static ModelSchema Version(ModelCall call, string subject, string version) => call.Version(
        call.State.OwnerOf(call.Subject(subject), call.WithDeleted), version, call.WithDeleted);
}
