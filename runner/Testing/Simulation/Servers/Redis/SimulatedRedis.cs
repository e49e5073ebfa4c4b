using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Simulation.Servers;

namespace Testbed.Testing.Simulation;

/// <summary>
/// Lets a test fill and read the Redis of its programs. A command takes no virtual time, meets no fault, and
/// never waits. Texts are UTF-8.
/// </summary>
public sealed class SimulatedRedis
{
    private readonly RedisEngine _engine;
    private RedisDatabase _database;

    internal SimulatedRedis(RedisEngine engine) =>
        (_engine, _database) = (engine, new(engine.Store, 0, IsResp3: false));

    /// <summary>Runs a command that gives one value, as in <c>Run("GET", "total")</c>.</summary>
    /// <returns>The text or number, or null if there is none.</returns>
    /// <exception cref="InvalidOperationException">Redis has given an error or a list.</exception>
    /// <exception cref="NotSupportedException">The simulator does not control the command.</exception>
    public string? Run(params string[] command)
    {
        var response = Execute(command);
        return response.Items is null
            ? TextOf(response)
            : throw new InvalidOperationException($"{command[0]} gives a list. Call Query instead of Run.");
    }

    /// <summary>Runs a command that gives a list, as in <c>Query("LRANGE", "paid", "0", "-1")</c>.</summary>
    /// <returns>The values in their order. Nested lists are flattened.</returns>
    /// <exception cref="InvalidOperationException">Redis has given an error.</exception>
    /// <exception cref="NotSupportedException">The simulator does not control the command.</exception>
    public IReadOnlyList<string?> Query(params string[] command)
    {
        var response = Execute(command);
        return response.IsNull ? [] : [.. Flatten(response)];
    }

    private static string? TextOf(RespValue value) =>
        value.IsNull ? null : RedisWords.ToText(value.Text![(value.Type == '=' ? "txt:".Length : 0)..]);

    private static IEnumerable<string?> Flatten(RespValue value) =>
        value.Items?.SelectMany(Flatten) ?? [TextOf(value)];

    private RespValue Execute(string[] command)
    {
        ArgumentOutOfRangeException.ThrowIfZero(command.Length, nameof(command));
        var words = Array.ConvertAll(command, RedisWords.FromText);
        RespValue response;
        try
        {
            _engine.Store.Expire(_engine.NowMs);
            response = _engine.Catalogue.Reject(words) ?? _engine.Perform(ref _database, words);
        }
        catch (RedisRefusalException refusal)
        {
            throw new NotSupportedException($"The test {refusal.Message}", refusal);
        }
        _engine.Waiters.Serve();
        return response.IsError
            ? throw new InvalidOperationException($"Redis has rejected {command[0]}: {TextOf(response)}")
            : response;
    }
}
