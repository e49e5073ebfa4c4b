using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using Testbed.Foundation;
using Testbed.Testing.Simulation.Servers;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>The bridge gives the responses of a real server.</summary>
public sealed class RedisComparisonTests
{
    private const int CommandCount = 2_500;

    [TheoryWith(Need.Redis)]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void Generated_commands_of_two_clients_get_the_real_responses(ulong seed, bool isResp3)
    {
        var random = new Prng(seed);
        var commands = new GeneratedCommands(random);
        var program = RedisLauncher.Find(RedisLauncher.Folders());
        using var server = RedisLauncher.Start(program, Path.GetTempPath());
        using var bench = new RedisBench(seed);
        using RedisLink first = new(server.Address, isResp3), second = new(server.Address, isResp3);
        Dictionary<char, List<string[]>> queues = new() { ['a'] = [], ['b'] = [] };
        Array.ForEach(['a', 'b'], client => bench.Ask(["HELLO", isResp3 ? "3" : "2"], client));

        for (var index = 0; index < CommandCount; index++)
        {
            var (words, client) = (commands.Next(), random.Chance(1, 2) ? 'a' : 'b');
            var (real, bridged) = ((client == 'a' ? first : second).Ask(words), bench.Ask(words, client));
            var queue = queues[client];
            var (expected, actual) = (Settled(words, real, queue), Settled(words, bridged, queue));
            Assert.True(
                expected.Encode(isResp3) == actual.Encode(isResp3),
                $"Command {index}, {string.Join(' ', words)}\nreal:   {expected.Encode(isResp3)}\n"
                    + $"bridge: {actual.Encode(isResp3)}\n"
                    + $"queued: {string.Join(", ", queue.Select(static one => string.Join(' ', one)))}");
            queue.AddRange(real.Text == "QUEUED" ? [words] : []);
            queues[client] = words[0] is "EXEC" or "DISCARD" ? [] : queue;
        }
    }

    [TheoryWith(Need.Long | Need.Redis)]
    [InlineData(false)]
    [InlineData(true)]
    public void Many_more_generated_commands_get_the_real_responses(bool isResp3)
    {
        for (var seed = 100UL; seed < 110; seed++)
        {
            Generated_commands_of_two_clients_get_the_real_responses(seed, isResp3);
        }
    }

    /// <summary>A key that the bridge overlooked would reach the data of others on a shared server.</summary>
    [FactWith(Need.Redis)]
    public void The_bridge_finds_each_key_that_the_server_finds()
    {
        string[] tails =
        [
            "a", "a b", "a b c", "a b c d", "a b c d e", "a b c d e f", "a b c d e f g", "2 a b c",
            "a 2 b c", "a 2 b c d", "a STORE b", "a 1 2 3 m STORE b", "a b 3 m STOREDIST c",
            "GROUP g c COUNT 1 STREAMS a b 0 0", "COUNT 1 STREAMS a b 0 0", "ENCODING a", "STREAM a",
            "CREATE a g 0", "a b c d e f g h",
        ];
        using var lease = RedisLauncher.Rent(sharedServer: null);
        using var link = new RedisLink(lease.Address);
        var known = RedisCommand.Names.Where(name => !link.Ask("COMMAND", "INFO", name).List[0].IsNull);
        foreach (var name in known)
        {
            var accepted = tails.Select(tail => $"{name} {tail}".Split(' '))
                .Select(words => (Words: words, Keys: link.Ask(["COMMAND", "GETKEYS", .. words]).List))
                .Where(static one => one.Keys.Length > 0)
                .ToList();
            Assert.True(accepted.Count > 0, $"No example fits {name}.");
            foreach (var (words, keys) in accepted)
            {
                var missed = keys.Select(static key => key.Text).Except(RedisCommand.Of(words)!.Keys(words));
                Assert.False(missed.Any(), $"A key of {string.Join(' ', words)} is overlooked.");
            }
        }
    }

    /// <summary>Removes the orders and times in which two real servers may differ.</summary>
    private static RespValue Settled(string[] words, RespValue response, List<string[]> queue) =>
        words[0] switch
        {
            _ when response.IsError || response.IsNull || response.Text == "QUEUED" => response,
            "EXEC" => response.WithItems(response.List.Select((one, at) => Settled(queue[at], one, []))),
            "KEYS" or "SMEMBERS" or "SUNION" or "SDIFF" or "SPOP" or "SRANDMEMBER" => Sorted(response),
            "SCAN" or "SSCAN" => response.WithItems([response.List[0], Sorted(response.List[1])]),
            "TTL" or "PTTL" => RespValue.Of(Math.Min(response.Number, 1)),
            "XPENDING" when words.Length > 3 => response.WithItems(
                response.List.Select(static entry => entry.WithItems(entry.List.Where((_, at) => at != 2)))),
            _ => response,
        };

    private static RespValue Sorted(RespValue list) =>
        list.WithItems(list.List.OrderBy(static one => one.Text, StringComparer.Ordinal));
}
