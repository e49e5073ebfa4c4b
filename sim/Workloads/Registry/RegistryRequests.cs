using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json.Nodes;
using Testbed.Foundation;
using Testbed.Node.Registry;
using Testbed.Sim.Oracles;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Draws one request for any route of the schema registry. It mostly names what the registry has, and uses
/// few names and texts, so that requests collide.
/// </summary>
internal sealed class RegistryRequests(Prng random, ModelRegistry state, bool usesContexts)
{
    private const int VersionsMax = 12;

    private readonly ModelSchema? _known = state.Schemas.Count > 0 && random.Chance(5, 6)
        ? state.Schemas[random.Below(state.Schemas.Count)]
        : null;

    private string Subject => _known is null ? AnySubject() : Respelled(_known.Subject);

    private string Version => _known is not null && random.Chance(2, 3)
        ? $"{_known.Version}"
        : OneOf("latest", "latest", "latest", "-1", "1", "2", "3", "0");

    private string Format => Flag($"format={FieldListFormat.Flat}", 5);

    private string Deleted => OneOf("", "", "", "deleted=true", "deleted=true", "deletedOnly=true");

    private string Paging => Flag($"offset={random.Below(3)}&limit={random.Below(4) - 1}", 5);

    private string Prefix =>
        Flag($"subjectPrefix={OneOf(AnyContext(), ":*:")}{OneOf("", "shop-", "shop-o")}", 2);

    private string OfSubject =>
        Flag($"subject={OneOf(Subject, Subject, AnySubject(), AnyContext() + "x")}", 2);

    public RegistryRequest Any() => random.Below(state.Schemas.Count > VersionsMax ? 24 : 20) switch
    {
        < 4 => Registration(random.Chance(1, 2) ? Subject : AnySubject()),
        < 6 => Inquiry(),
        < 10 => SubjectQuery(),
        < 13 => IdQuery(),
        < 17 => new RegistryPolicyRequests(this, random, state).Any(),
        _ => Deletion(),
    };

    public RegistryRequest Registration(string subject)
    {
        var body = Schema();
        if ((state.ModeOf(subject) == "IMPORT") != random.Chance(1, 10))
        {
            body["id"] = OneOf(_known?.Id ?? -1, _known?.Id ?? 0, random.Below(40));
            body.With(
                "guid", OneOf(null, null, _known?.Guid, $"{new Guid(random.Below(3), 0, 0, new byte[8])}"));
            body.With("version", OneOf(null, _known?.Version, random.Below(6)));
        }
        else if (random.Chance(1, 6))
        {
            var last = state.Versions(subject, withDeleted: true).LastOrDefault()?.Version ?? 0;
            body["version"] = OneOf(last + 1, last + 1, last, last + 2, -1);
        }
        return Request("POST", $"/subjects/{subject}/versions", body, Flag("normalize=true", 5), Format);
    }

    public string AnySubject() => random.Chance(1, 60)
        ? OneOf($"{ModelRegistry.Root}shop", $"{RegistryRecord.MarkPrefix}1", ":.a:")
        : AnyContext() + OneOf("shop-value", "shop-value", "shop-key", "shop-orders", "shop-orders-value");

    public string AnyContext() => usesContexts ? OneOf("", "", "", ":.a:", ":.a:", ":.b:") : "";

    public T OneOf<T>(params ReadOnlySpan<T> choices) => choices[random.Below(choices.Length)];

    public string Flag(string parameter, int oneIn) => random.Chance(1, oneIn) ? parameter : "";

    public JsonNode Metadata() => JsonNode.Parse(OneOf(
        "{}",
        """{"properties":{"major":"1"}}""",
        """{"properties":{"major":"2"}}""",
        """{"properties":{"major":"1","owner":"me"},"sensitive":["owner"]}""",
        """{"tags":{"a":["PII"]},"properties":{"owner":"you"}}"""))!;

    public RegistryRequest Request(string method, string path, JsonNode? body, params string[] parameters)
    {
        var context = usesContexts ? Flag(OneOf("/contexts/.a", "/contexts/."), 10) : "";
        var query = string.Join('&', parameters.Where(static it => it is not ""));
        return new(method, $"{context}{path}?{query}".TrimEnd('?'), body?.ToJsonString() ?? "")
        {
            ReadOnlyBy = random.Chance(1, 40) ? "http.console=read-only" : null,
        };
    }

    private RegistryRequest Inquiry()
    {
        var path = OneOf(
            $"/subjects/{Subject}",
            $"/subjects/{Subject}",
            $"/compatibility/subjects/{Subject}/versions",
            $"/compatibility/subjects/{Subject}/versions/{Version}");
        return Request(
            "POST", path, Schema(), Flag("normalize=true", 4), Flag("verbose=true", 2), Deleted, Format);
    }

    private RegistryRequest SubjectQuery() => random.Below(12) switch
    {
        < 2 => Get("/subjects", Prefix, Deleted, Paging),
        < 4 => Get("/schemas", Prefix, Deleted, Paging, Flag("latestOnly=true", 2), Format),
        < 6 => Get($"/subjects/{Subject}/versions", Deleted, Paging, Flag("deletedAsNegative=true", 3)),
        < 9 => Get($"/subjects/{Subject}/versions/{Version}{OneOf("", "", "/schema")}", Deleted, Format),
        9 => Get($"/subjects/{Subject}/versions/{Version}/referencedby", Deleted, Paging),
        10 => Get(
            $"/subjects/{Subject}/metadata",
            Flag($"key=major&value={OneOf(1, 2)}", 2),
            Flag("key=owner&value=me", 3),
            Deleted),
        _ => Get(OneOf("/contexts", "/contexts", "/schemas/types"), Flag("contextPrefix=.a", 3), Paging),
    };

    private RegistryRequest IdQuery()
    {
        if (random.Chance(1, 4))
        {
            return Get(
                $"/schemas/guids/{_known?.Guid ?? $"{Guid.Empty}"}{Flag("/ids", 3)}", OfSubject, Format);
        }
        var id = _known?.Id ?? 1 + random.Below(state.HighestIds[""] + 1);
        var route = OneOf("", "", "", "/schema", "/subjects", "/versions");
        return Get(
            $"/schemas/ids/{id}{route}", OfSubject, Format, Deleted, Paging, Flag("fetchMaxId=true", 2));
    }

    private RegistryRequest Deletion()
    {
        if (usesContexts && random.Chance(1, 8))
        {
            return new("DELETE", $"/contexts/{OneOf(".a", ".b", ".b", ".")}");
        }
        var isPermanent = _known?.IsDeleted == true != random.Chance(1, 6);
        var path = random.Chance(1, 3) ? $"/subjects/{Subject}" : $"/subjects/{Subject}/versions/{Version}";
        return Request("DELETE", path, body: null, isPermanent ? "permanent=true" : "");
    }

    private RegistryRequest Get(string path, params string[] parameters) =>
        Request("GET", path, body: null, parameters);

    /// <summary>Returns a new schema, or a known one that may have another spelling.</summary>
    private JsonObject Schema()
    {
        var isKnown = _known is not null && random.Chance(1, 2);
        var fields = isKnown ? [.. _known!.Content.Text.Split(' ')] : Fields();
        var text = string.Join(OneOf(" ", " ", "  "), random.Chance(1, 4) ? random.Shuffled(fields) : fields);
        var references = isKnown && random.Chance(4, 5) ? [.. _known!.Content.References] : References();
        var metadata = isKnown && random.Chance(2, 3) ? _known!.Content.Metadata?.ToJson() : null;
        return new JsonObject()
            .With("schema", random.Chance(1, 15) ? null : text)
            .With("references", references is [] ? null : references.ToJson(static it => it.ToJson()))
            .With("metadata", metadata ?? (random.Chance(1, 5) ? Metadata() : null));
    }

    private List<string> Fields() =>
    [
        .. random.Shuffled("abc".AsEnumerable()).Take(1 + random.Below(2)).Select(name => random.Chance(1, 15)
            ? OneOf($"{name}:?", $"{name}:?", $"{name}")
            : $"{name}:{OneOf("int", "int", "int", "text", "int!")}"),
    ];

    private List<ModelReference> References() =>
    [
        .. from target in random.Shuffled(state.Schemas).Take(OneOf(0, 0, 0, 0, 1, 1, 2))
           select new ModelReference(
               OneOf("r", "s", "t"),
               Respelled(target.Subject),
               random.Chance(1, 4) ? OneOf(-1, -1, -1, 7) : target.Version),
    ];

    private string Respelled(string subject) => random.Below(6) switch
    {
        0 => ModelRegistry.NameOf(subject),
        1 when ModelRegistry.ContextOf(subject) is "" => $":.:{subject}",
        _ => subject,
    };
}
