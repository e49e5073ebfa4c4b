using System;
using System.Collections.Generic;
using System.Diagnostics.CodeAnalysis;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using Testbed.Foundation;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Carries out EVAL and SCRIPT. The bridge performs each command of a script itself, and then lets
/// <see cref="ScriptRunner"/> repeat the script. Scripts therefore get the same clock and keys as clients.
/// </summary>
internal sealed class RedisScripts(RedisCatalogue catalogue, Prng random)
{
    private const int CallsMax = 2_000;    // the work grows with the square of the calls

    private static readonly string RunnerId = IdOf(ScriptRunner.Source);

    private readonly Dictionary<string, string> _cache = new(StringComparer.OrdinalIgnoreCase);

    public void Forget() => _cache.Clear();

    /// <summary>Carries out SCRIPT LOAD, EXISTS or FLUSH.</summary>
    public RespValue Manage(RedisLink link, string[] words)
    {
        switch (words.Option(1))
        {
            case "LOAD":
                return Load(link, words[2]) ?? RespValue.Of(IdOf(words[2]));
            case "EXISTS":
                return RespValue.Array(words[2..].Select(id => RespValue.Of(_cache.ContainsKey(id) ? 1 : 0)));
            default:
                Forget();
                return RespValue.Ok;
        }
    }

    /// <summary>Carries out EVAL, EVALSHA or their read-only forms.</summary>
    /// <param name="link">A connection with the client's version of the protocol.</param>
    /// <param name="words">The command.</param>
    /// <param name="perform">Carries out a valid command of the script, with a response in RESP2.</param>
    public RespValue Evaluate(RedisLink link, string[] words, Func<string[], RespValue> perform)
    {
        if (CheckKeyCount(words) is { } wrongCount)
        {
            return wrongCount;
        }
        var text = words[1];
        if (words.Option(0).Contains("SHA") && !_cache.TryGetValue(words[1], out text))
        {
            return link.Ask("EVALSHA_RO", "unknown", "0");
        }
        return Load(link, text) ?? Run(link, text, words, perform);
    }

    [SuppressMessage("Security", "CA5350", Justification = "Redis names a script by its SHA-1.")]
    private static string IdOf(string text) =>
        Convert.ToHexStringLower(SHA1.HashData(Encoding.Latin1.GetBytes(text)));

    private static RespValue? CheckKeyCount(string[] words) => words.Integer(2) switch
    {
        null => RespValue.NotAnInteger,
        < 0 => RespValue.Error("ERR Number of keys can't be negative"),
        var count when count > words.Length - 3 =>
            RespValue.Error("ERR Number of keys can't be greater than number of args"),
        _ => null,
    };

    /// <summary>Returns the first line if it gives flags, as in "#!lua flags=no-writes".</summary>
    private static string Shebang(string text) =>
        text.StartsWith("#!lua", StringComparison.Ordinal) ? text.Split('\n')[0] : "";

    /// <summary>Raises a command's error in the same line, so that the server words it.</summary>
    private static RespValue Raise(RedisLink link, string text, RespValue[] failure)
    {
        // Lua forgets the line of a call in a return statement.
        var lastReturn = Math.Max(0, text.LastIndexOf("return redis", StringComparison.Ordinal));
        var line = (int?)failure.ElementAtOrDefault(2)?.Number ?? 1 + text.AsSpan(0, lastReturn).Count('\n');
        var raiser = new string('\n', line - 1) + "error({err = ARGV[1]})";
        var error = link.Ask("EVAL_RO", raiser, "0", failure[1].Text!);
        return RespValue.Error(error.Text!.Replace(IdOf(raiser), IdOf(text)));
    }

    private static RespValue AskRunner(RedisLink link, string text, IEnumerable<string> arguments) =>
        link.Ask(["EVAL_RO", ScriptRunner.Source, "0", text[Shebang(text).Length..], .. arguments]);

    /// <summary>Returns the compiler's error, or null.</summary>
    private RespValue? Load(RedisLink link, string text)
    {
        if (_cache.ContainsKey(IdOf(text)))
        {
            return null;
        }
        if (text.Contains("os.clock"))
        {
            throw new RedisRefusalException("os.clock in a script", "Call TIME instead.");
        }
        var response = AskRunner(link, text, [""]);
        if (response.IsError || response.List[0].Number == ScriptRunner.Invalid)
        {
            return RespValue.Error(
                response.Text ?? $"ERR Error compiling script (new function): {response.List[1].Text}");
        }
        _cache[IdOf(text)] = text;
        return null;
    }

    private RespValue Run(RedisLink link, string text, string[] words, Func<string[], RespValue> perform)
    {
        var isReadOnly = words.Option(0).EndsWith("_RO", StringComparison.Ordinal)
            || Shebang(text).Contains("no-writes");
        var (seed, argumentCount) = (random.Below(int.MaxValue), words.Length - 3 - words.Integer(2)!.Value);
        List<string> arguments = [RedisWords.Of(seed), words[2], RedisWords.Of(argumentCount), .. words[3..]];
        for (var count = 0; count <= CallsMax; count++)
        {
            var response = AskRunner(link, text, arguments);
            var step = response.List;
            switch (response.IsError ? -1 : step[0].Number)
            {
                case ScriptRunner.Ended:
                    return step.ElementAtOrDefault(1) ?? RespValue.Null;
                case ScriptRunner.Calls:
                    string[] call = [.. step.Skip(1).Select(static word => word.Text!)];
                    arguments.Add((Reject(link, call, isReadOnly) ?? perform(call)).Encode(isResp3: false));
                    break;
                case ScriptRunner.CallsWrongly:
                    arguments.Add(RespValue.Error(step[1].Text!).Encode(isResp3: false));
                    break;
                case ScriptRunner.Failed:
                    return Raise(link, text, step);
                default:
                    return RespValue.Error(response.Text!.Replace(RunnerId, IdOf(text)));
            }
        }
        throw new RedisRefusalException($"a script with over {CallsMax} commands", "Give it less data.");
    }

    private RespValue? Reject(RedisLink link, string[] call, bool isReadOnly)
    {
        if (call is ["redis.setresp"])
        {
            throw new RedisRefusalException("redis.setresp(3) in a script", "Use the responses of RESP2.");
        }
        var isPublish = call.Option(0) is "PUBLISH" or "SPUBLISH";
        var isWrong = catalogue.Reject(call) is not null || catalogue.HasFlag(call, "noscript")
            || (isReadOnly && (isPublish || catalogue.HasFlag(call, "write")));

        // The server rejects such a command before it runs, in the words of its version.
        return isWrong ? link.Ask(["EVAL_RO", "return redis.pcall(unpack(ARGV))", "0", .. call]) : null;
    }
}
