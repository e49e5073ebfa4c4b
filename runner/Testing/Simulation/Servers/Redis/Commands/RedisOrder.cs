using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Draws from the seed what Redis leaves to chance: the order of its hash tables, and random members. A small
/// hash keeps the order of its fields, and a set of integers stays sorted, as in Redis.
/// </summary>
internal sealed class RedisOrder(Prng random)
{
    private const string AllMembers = "2000000000";

    private readonly ulong _salt = random.Next();

    /// <summary>The place of a name in the simulated hash tables, from 1 to 2^30.</summary>
    public long PlaceOf(string name) => 1 + (long)(StableHash.Finish(StableHash.Add(_salt, name)) >> 34);

    public IEnumerable<T> Arrange<T>(IEnumerable<T> items, Func<T, string> nameOf) =>
        items.OrderBy(item => PlaceOf(nameOf(item))).ThenBy(nameOf, StringComparer.Ordinal);

    public IEnumerable<string> Arrange(IEnumerable<string> names) => Arrange(names, static name => name);

    /// <summary>Arranges the response to SMEMBERS, SINTER, SUNION or SDIFF.</summary>
    public RespValue OfSet(RespValue response)
    {
        var members = Array.ConvertAll(response.List, static one => one.Text!);
        var indexes = Enumerable.Range(0, members.Length);
        var ordered = indexes.All(at => members.Integer(at) is not null)
            ? indexes.OrderBy(at => members.Integer(at))
            : Arrange(indexes, at => members[at]);
        return response.IsError ? response : response.WithItems(ordered.Select(at => response.List[at]));
    }

    /// <summary>Carries out HGETALL, HKEYS or HVALS.</summary>
    public RespValue OfHash(RedisDatabase database, string[] words)
    {
        var response = database.Run(words);
        if (response.List.Length == 0 || database.EncodingOf(words[1]) != "hashtable")
        {
            return response;
        }
        var pairs = Arrange(database.Run("HGETALL", words[1]).List.Chunk(2), static pair => pair[0].Text!);
        return response.WithItems(words.Option(0) switch
        {
            "HKEYS" => pairs.Select(static pair => pair[0]),
            "HVALS" => pairs.Select(static pair => pair[1]),
            _ => pairs.SelectMany(static pair => pair),
        });
    }

    public RespValue RandomKey(RedisDatabase database) =>
        RespValue.Of(Choose([.. Arrange(database.Keys)], 1).FirstOrDefault());

    /// <summary>Carries out SRANDMEMBER, HRANDFIELD or ZRANDMEMBER.</summary>
    public RespValue RandomMembers(RedisDatabase database, string[] words)
    {
        var real = database.Run(words);
        if (real.IsError || real.IsNull || real.Items is [])
        {
            return real;
        }
        var all = database.Run([words[0], words[1], AllMembers, .. words.Skip(3)]);
        var width = words.Length > 3 && !database.IsResp3 ? 2 : 1;    // RESP3 nests a member and its value
        var members = (words.Option(0) == "SRANDMEMBER" ? OfSet(all) : all).List.Chunk(width);
        if (words.Option(0) == "HRANDFIELD" && database.EncodingOf(words[1]) == "hashtable")
        {
            members = Arrange(members, static one => one[0].Text ?? one[0].List[0].Text!);
        }
        var chosen = Choose([.. members], words.Integer(2) ?? 1).SelectMany(static one => one);
        return words.Length == 2 ? chosen.Single() : real.WithItems(chosen);
    }

    /// <summary>Carries out SPOP.</summary>
    public RespValue Pop(RedisDatabase database, string[] words)
    {
        var count = words.Length == 2 ? 1 : words.Integer(2) ?? 0;
        if (count <= 0 || words.Length > 3 || database.TypeOf(words[1]) != "set")
        {
            return database.Run(words);
        }
        var all = OfSet(database.Run("SMEMBERS", words[1]));
        var chosen = Choose(all.List, count);
        var removal = database.Run(["SREM", words[1], .. chosen.Select(static one => one.Text!)]);
        return removal.IsError ? removal : words.Length == 2 ? chosen[0] : all.WithItems(chosen);
    }

    /// <summary>A positive count gives distinct items in their order. A negative one may repeat.</summary>
    private List<T> Choose<T>(T[] items, long count)
    {
        List<T> chosen = [];
        while (chosen.Count < -count)
        {
            chosen.Add(items[random.Below(items.Length)]);
        }
        for (var at = 0; at < items.Length && chosen.Count < count; at++)
        {
            if (random.Below(items.Length - at) < count - chosen.Count)
            {
                chosen.Add(items[at]);
            }
        }
        return chosen;
    }
}
