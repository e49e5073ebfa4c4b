using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>One of a run's numbered databases, as a client with this protocol version sees it.</summary>
internal sealed record RedisDatabase(RedisStore Store, int Number, bool IsResp3)
{
    public const int Count = 16;

    /// <summary>The same database with responses in RESP2, for the bridge's own commands.</summary>
    public RedisDatabase Plain => this with { IsResp3 = false };

    public IEnumerable<string> Keys =>
        Store.Keys.Where(key => key.Database == Number).Select(static key => key.Name);

    public RedisKeyName Key(string name) => new(Number, name);

    public string TypeOf(string key) => Run("TYPE", key).Text!;

    public string? EncodingOf(string key) => Run("OBJECT", "ENCODING", key).Text;

    /// <summary>Sends a <see cref="RedisCommand"/> to the real server, on this database's keys.</summary>
    public RespValue Run(params string[] words) => Run(words, static (link, real) => link.Ask(real));

    /// <summary>A blocking command that runs in a transaction gives null instead of waiting.</summary>
    public RespValue RunWithoutWaiting(string[] words) => Run(words, static (link, real) =>
    {
        link.Demand("MULTI");
        var queued = link.Ask(real);
        var results = link.Ask("EXEC");
        return queued.IsError ? queued : results.IsError ? results : results.List[0];
    });

    private RespValue Run(string[] words, Func<RedisLink, string[], RespValue> send)
    {
        var command = RedisCommand.Of(words)!;
        var (indexes, real) = (command.KeyIndexes(words), words.ToArray());
        Array.ForEach(indexes, at => real[at] = Store.RealName(Key(words[at])));
        var response = send(Store.LinkFor(IsResp3), real);
        if (command.IsWrite)
        {
            Array.ForEach(indexes, at => Store.OnWritten(Key(words[at])));
        }
        return response.Without(Store.RealName(Key("")));
    }
}
