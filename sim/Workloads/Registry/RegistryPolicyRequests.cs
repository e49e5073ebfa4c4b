using System.Collections.Generic;
using System.Linq;
using System.Text.Json.Nodes;
using Testbed.Foundation;
using Testbed.Node.Registry;
using Testbed.Sim.Oracles;

namespace Testbed.Sim.Workloads;

/// <summary>Draws one request for a config or a mode. Read-only modes are soon removed again.</summary>
internal sealed class RegistryPolicyRequests(RegistryRequests draw, Prng random, ModelRegistry state)
{
    public RegistryRequest Any()
    {
        var held = state.Modes.FirstOrDefault(static it => it.Value is "READONLY" or "READONLY_OVERRIDE").Key;
        if (held is not null && random.Chance(1, 2))
        {
            return Request("DELETE", "mode", held, body: null, draw.Flag("recursive=true", 4));
        }
        var mode = draw.OneOf(
            "IMPORT", "IMPORT", "IMPORT", "import", "READWRITE", "READONLY", "READONLY_OVERRIDE", "FORWARD");
        return random.Below(14) switch
        {
            < 2 => Request("GET", "config", Scope(state.Configs.Keys), body: null, Inheriting()),
            < 3 => Request("GET", "mode", Scope(state.Modes.Keys), body: null, Inheriting()),
            < 8 => Request("PUT", "config", Scope(state.Subjects), Config()),
            < 10 => Request("DELETE", "config", Scope(state.Configs.Keys), body: null),
            < 12 => Request(
                "PUT", "mode", Scope(state.Subjects), new() { ["mode"] = mode }, draw.Flag("force=true", 2)),
            _ => Request(
                "DELETE", "mode", Scope(state.Modes.Keys), body: null, draw.Flag("recursive=true", 3)),
        };
    }

    private string Inheriting() => draw.Flag("defaultToGlobal=true", 2);

    private RegistryRequest Request(
        string method, string route, string scope, JsonObject? body, string flag = "") =>
        draw.Request(method, $"/{route}/{scope}".TrimEnd('/'), body, flag);

    private string Scope(IEnumerable<string> known)
    {
        var any = draw.OneOf(draw.AnySubject(), draw.AnyContext(), draw.AnyContext(), ModelRegistry.Root);
        return random.Chance(2, 3) ? random.Shuffled(known).FirstOrDefault(any) : any;
    }

    private JsonObject Config()
    {
        var config = new JsonObject();
        if (random.Chance(2, 3))
        {
            config["compatibility"] = draw.OneOf([.. PolicyContract.Levels.Split(' '), "full", "SOME"]);
        }
        var (name, value) = draw.OneOf<(string, JsonNode)>(
            ("normalize", random.Chance(2, 3)),
            ("validateNewSchemas", random.Chance(1, 3)),
            ("alias", draw.AnySubject()),
            ("defaultMetadata", draw.Metadata()),
            ("overrideMetadata", draw.Metadata()),
            ("compatibilityGroup", "major"));
        if (random.Chance(config.Count == 0 ? 9 : 3, 10))
        {
            config[name] = name == "normalize" || random.Chance(2, 3) ? value : null;
        }
        return config;
    }
}
