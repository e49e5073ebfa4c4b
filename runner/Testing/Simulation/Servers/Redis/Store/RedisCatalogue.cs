using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Knows the commands of the real server's version, and rejects others as it does.</summary>
internal sealed class RedisCatalogue(RedisLink link)
{
    private const int QuotedMax = 128;

    // The places in a description by COMMAND INFO.
    private const int ArityAt = 1;
    private const int FlagsAt = 2;
    private const int SubcommandsAt = 9;

    private readonly Dictionary<string, RespValue[]> _descriptions = [];    // empty for an unknown name

    /// <summary>Returns the name in the server's errors, such as "get" or "client|id".</summary>
    public string FullName(string[] words)
    {
        var name = words[0].ToLowerInvariant();
        return words.Length > 1 && Describe(name).ElementAtOrDefault(SubcommandsAt) is { List.Length: > 0 }
            ? $"{name}|{words[1].ToLowerInvariant()}"
            : name;
    }

    /// <summary>Returns the error for an unknown command or a wrong number of words, or null.</summary>
    public RespValue? Reject(string[] words)
    {
        if (words[0].Contains('|') || Describe(words[0].ToLowerInvariant()) is [])
        {
            var quoted = "";
            var arguments = words.Skip(1).Select(static word => word.Split('\0')[0]);
            foreach (var word in arguments.TakeWhile(_ => quoted.Length < QuotedMax))
            {
                quoted += $"'{word[..Math.Min(word.Length, QuotedMax - quoted.Length)]}' ";
            }
            return RespValue.Error($"ERR unknown command '{words[0]}', with args beginning with: {quoted}");
        }
        var name = FullName(words);
        if (Describe(name) is [])
        {
            return RespValue.Error($"ERR unknown subcommand '{words[1]}'. Try {words.Option(0)} HELP.");
        }
        var arity = Describe(name)[ArityAt].Number;    // a negative arity is a minimum
        return words.Length == arity || (arity < 0 && words.Length >= -arity)
            ? null
            : RespValue.Error($"ERR wrong number of arguments for '{name}' command");
    }

    /// <summary>Tells whether a known command has a flag such as "noscript".</summary>
    public bool HasFlag(string[] words, string flag) =>
        Describe(FullName(words))[FlagsAt].List.Any(one => one.Text == flag);

    private RespValue[] Describe(string name)
    {
        if (!_descriptions.TryGetValue(name, out var description))
        {
            _descriptions[name] = description = link.Demand("COMMAND", "INFO", name).List[0].List;
        }
        return description;
    }
}
