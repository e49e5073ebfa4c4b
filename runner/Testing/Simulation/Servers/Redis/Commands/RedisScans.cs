using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Carries out SCAN and its relatives. A cursor is a place in the seeded order, so a scan returns each item
/// that exists from its start to its end.
/// </summary>
internal sealed class RedisScans(RedisOrder order)
{
    private const long CountDefault = 10;
    private const string AllAtOnce = "100000000";

    public RespValue ScanKeys(RedisDatabase database, string[] words)
    {
        if (CursorOf(words[1]) is not { } cursor)
        {
            return RespValue.Error("ERR invalid cursor");
        }
        var (count, pattern, type) = (CountDefault, "*", default(string));
        for (var at = 2; at < words.Length; at += 2)
        {
            switch (at + 1 < words.Length ? words.Option(at) : "")
            {
                case "COUNT" when words.Integer(at + 1) is null:
                    return RespValue.NotAnInteger;
                case "COUNT" when words.Integer(at + 1) is > 0 and var given:
                    count = given;
                    break;
                case "MATCH":
                    pattern = words[at + 1];
                    break;
                case "TYPE":
                    type = words[at + 1].ToLowerInvariant();
                    break;
                default:
                    return RespValue.SyntaxError;
            }
        }
        var (next, keys) = Page(database.Keys, static key => key, cursor, count);
        keys.RemoveAll(key => !RedisWords.Matches(pattern, key));
        keys.RemoveAll(key => type is not null && database.TypeOf(key) != type);
        return RespValue.Array(next, RespValue.Strings(keys));
    }

    /// <summary>Carries out SSCAN, HSCAN or ZSCAN. Redis returns a small collection in one page.</summary>
    public RespValue ScanMembers(RedisDatabase database, string[] words)
    {
        var checkedByServer = database.Run(words);
        if (checkedByServer.IsError)
        {
            return checkedByServer;
        }
        var (count, width) = (CountDefault, words.Option(0) == "SSCAN" ? 1 : 2);
        for (var at = 3; at < words.Length; at += words.Option(at) is "COUNT" or "MATCH" ? 2 : 1)
        {
            count = words.Option(at) == "COUNT" ? words.Integer(at + 1)!.Value : count;
            width = words.Option(at) is "NOVALUES" or "NOSCORES" ? 1 : width;
        }
        var all = database.Run([.. words.With(2, "0"), "COUNT", AllAtOnce]).List[1];
        if (database.EncodingOf(words[1]) is not ("hashtable" or "skiplist"))
        {
            return RespValue.Array(RespValue.Of("0"), words.Option(0) == "SSCAN" ? order.OfSet(all) : all);
        }
        var cursor = CursorOf(words[2]) ?? 0;
        var (next, members) = Page(all.List.Chunk(width), static one => one[0].Text!, cursor, count);
        return RespValue.Array(next, all.WithItems(members.SelectMany(static one => one)));
    }

    private static ulong? CursorOf(string word) =>
        ulong.TryParse(word, CultureInfo.InvariantCulture, out var cursor) ? cursor : null;

    /// <summary>Items with an equal place stay in one page.</summary>
    private (RespValue Next, List<T> Items) Page<T>(
        IEnumerable<T> items, Func<T, string> nameOf, ulong cursor, long count)
    {
        var rest = order.Arrange(items.Where(item => (ulong)order.PlaceOf(nameOf(item)) >= cursor), nameOf);
        List<T> page = [];
        foreach (var place in rest.GroupBy(item => order.PlaceOf(nameOf(item))))
        {
            if (page.Count >= count)
            {
                return (RespValue.Of(RedisWords.Of(place.Key)), page);
            }
            page.AddRange(place);
        }
        return (RespValue.Of("0"), page);
    }
}
