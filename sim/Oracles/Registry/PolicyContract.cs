using System.Linq;
using System.Text.Json.Nodes;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Registry;

namespace Testbed.Sim.Oracles;

/// <summary>States the requests for the config and the mode of a subject or of a context.</summary>
internal sealed class PolicyContract(ModelCall call, string method)
{
    public const string Levels =
        "NONE BACKWARD FORWARD FULL BACKWARD_TRANSITIVE FORWARD_TRANSITIVE FULL_TRANSITIVE";

    private const string Level = "compatibilityLevel";

    private readonly ModelRegistry _state = call.State;
    private readonly string _scope = call.Qualified(call.Path.ElementAtOrDefault(1) ?? "");

    private bool IsGlobal => _scope is "" or ModelRegistry.Root;

    private bool MayInherit => IsGlobal || call.Has("defaultToGlobal");

    public JsonObject Serve()
    {
        var isContext = ModelRegistry.NameOf(_scope) is "";
        if (!isContext)
        {
            _ = ModelCall.Valid(_scope);
        }
        var isAllowed = method == "GET"
            ? isContext || call.MaySee(_scope)
            : call.Allows(AclOperation.AlterConfigs, _scope);
        ModelCall.Require(isAllowed, RestError.Forbidden);
        return (method, call.Path[0]) switch
        {
            ("GET", "config") => Config(),
            ("PUT", "config") => SetConfig(call.Body.AsObject()),
            ("DELETE", "config") => DeleteConfig(),
            ("GET", "mode") => Mode(),
            ("PUT", "mode") => SetMode(((string)call.Body["mode"]!).ToUpperInvariant()),
            ("DELETE", "mode") => DeleteMode(),
            _ => throw new ModelRefusal(RestError.WrongMethod),
        };
    }

    private JsonObject Config()
    {
        ModelCall.Require(_state.Configs.ContainsKey(_scope) || MayInherit, RestError.NoSubjectConfig);
        var json = new JsonObject { [Level] = _state.LevelOf(_scope) };
        foreach (var (name, value) in _state.ConfigsOver(_scope).Take(1).SelectMany(static it => it))
        {
            json[name] = JsonNode.Parse(value);
        }
        return json;
    }

    private JsonObject SetConfig(JsonObject body)
    {
        if ((string?)body["alias"] is { } alias)
        {
            _ = ModelCall.Valid(
                ModelRegistry.Qualify(alias, ModelRegistry.ContextOf(ModelCall.Valid(_scope))));
        }
        var level = ((string?)body["compatibility"])?.ToUpperInvariant();
        ModelCall.Require(
            level is null ? body.Count > 0 : Levels.Split(' ').Contains(level), RestError.InvalidLevel);
        call.RequireWritable(_scope);
        var config = _state.Configs.Find(_scope) ?? TextOrder.Empty<string>();
        var response = new JsonObject();
        foreach (var (name, given) in body)
        {
            var (field, value) = name == "compatibility" ? (Level, level) : (name, given?.DeepClone());
            config = value is null ? config.Remove(field) : config.SetItem(field, value.ToJsonString());
            response.With(name, value);
        }
        call.Next = _state with { Configs = _state.Configs.SetItem(_scope, config) };
        return response;
    }

    private JsonObject DeleteConfig()
    {
        call.RequireWritable(_scope);
        ModelCall.Require(_state.Configs.ContainsKey(_scope) || IsGlobal, RestError.SubjectNotFound);
        if (_state.Configs.ContainsKey(_scope))
        {
            call.Next = _state with { Configs = _state.Configs.Remove(_scope) };
        }
        return Config();
    }

    private JsonObject Mode()
    {
        ModelCall.Require(_state.Modes.ContainsKey(_scope) || MayInherit, RestError.NoSubjectMode);
        return new() { ["mode"] = _state.ModeOf(_scope) };
    }

    private JsonObject SetMode(string mode)
    {
        ModelCall.Require(
            mode is "READWRITE" or "READONLY" or "READONLY_OVERRIDE" or "IMPORT", RestError.InvalidMode);
        if (mode == "IMPORT")
        {
            ModelCall.Require(call.Allows(AclOperation.AlterConfigs, ""), RestError.Forbidden);
            var isUsed =
                _state.Schemas.Exists(it => !it.IsDeleted && ModelRegistry.Covers(_scope, it.Subject));
            ModelCall.Require(
                !isUsed || call.Has("force") || _state.ModeOf(_scope) == mode, RestError.NotPermitted);
        }
        call.Next = _state with { Modes = _state.Modes.SetItem(_scope, mode) };
        return new() { ["mode"] = mode };
    }

    private JsonObject DeleteMode()
    {
        var isRecursive = call.Has("recursive");
        var owners = _state.Modes.Keys
            .Where(it => isRecursive ? ModelRegistry.Covers(_scope, it) : it == _scope).ToList();
        ModelCall.Require(owners is not [] || isRecursive || IsGlobal, RestError.SubjectNotFound);
        if (owners is not [])
        {
            call.Next = _state with { Modes = _state.Modes.RemoveRange(owners) };
        }
        return new() { ["mode"] = _state.ModeOf(_scope) };
    }
}
