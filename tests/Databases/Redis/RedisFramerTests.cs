using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Servers;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>The search and the story learn what each command does.</summary>
public sealed class RedisFramerTests
{
    [Theory]
    [InlineData("get seen:order-17", "GET seen:*", "")]
    [InlineData("SET {7}:lock me NX", "SET {*}:lock", "{*}:lock")]
    [InlineData("EVALSHA 0a1b 2 stock:1 stock:2 5", "EVAL stock:*", "stock:*")]
    [InlineData("PUBLISH news 1", "PUBLISH news", "news")]
    [InlineData("WATCH a;MULTI;GET b;INCR a;PING;EXEC", "MULTI GET b, INCR a", "a")]
    [InlineData("PING;MULTI;DEL a;DISCARD;GET __Booksleeve_TieBreak;SCAN 0", "SCAN", "")]
    public void These_commands_are_one_call(string commands, string target, string written)
    {
        var (framer, bytes, calls) = (new RedisFramer(), new ByteQueue(), new List<DataAccess?>());
        var sent = commands.Split(';').Select(static one => RespValue.Strings(one.Split(' ')));

        foreach (var one in RespValue.Several(sent).ToBytes(isResp3: false))
        {
            bytes.Add([one]);
            calls.Add(framer.Take(bytes)?.Access);
        }

        var call = Assert.Single(calls.OfType<DataAccess>());
        Assert.Equal((target, written), (call.Target, string.Concat(call.Writes)));
        Assert.Equal(written != "", call.IsCommit);
    }

    [Fact]
    public void Bytes_of_another_protocol_are_refused()
    {
        var bytes = new ByteQueue();
        bytes.Add("GET / HTTP/1.1\r\n"u8);

        Assert.Contains("not a command in RESP", new RedisFramer().Take(bytes)!.Refusal);
    }
}
