using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;
using Testbed.Foundation;
using Testbed.Testing.Simulation.Servers;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>The Redis bridge without a simulated network, on a clock that the test moves.</summary>
internal sealed partial class RedisBench : IRedisClock, IDisposable
{
    /// <summary>The start of the clock, in ms since 1970.</summary>
    public const long StartMs = 1_700_000_000_000;

    private readonly ServerLease? _lease;
    private readonly Dictionary<char, RedisConnection> _connections = [];
    private readonly PriorityQueue<Action, long> _timers = new();
    private readonly List<(char Client, RespValue Value)> _received = [];

    /// <param name="seed">Decides orders and random members.</param>
    /// <param name="server">Null for a private server.</param>
    public RedisBench(ulong seed = 1, ServerAddress? server = null)
    {
        _lease = server is null ? RedisLauncher.Rent(sharedServer: null) : null;
        Engine = new RedisEngine(new RedisStore(server ?? _lease!.Address), this, new Prng(seed));
    }

    public RedisEngine Engine { get; }

    public long NowMicroseconds { get; private set; } = StartMs * 1_000;

    /// <summary>Splits at blanks, except between backticks.</summary>
    public static string[] Split(string command) =>
        [.. Word().Matches(command).Select(static one => one.Value.Trim('`'))];

    public static string Show(RespValue value) => value switch
    {
        { IsNull: true } => "nil",
        { Items: { } items } => $"[{string.Join(' ', items.Select(Show))}]",
        _ => value.Text!,
    };

    public void After(double ms, Action step) => _timers.Enqueue(step, NowMicroseconds + (long)(ms * 1_000));

    /// <summary>Returns the response. A blocking command must have a timeout of 1 ms.</summary>
    public RespValue Ask(string[] words, char client = 'a')
    {
        RespValue? response = null;
        ConnectionOf(client).Execute(words, value => response = value);
        Pass(response is null ? 1 : 0);
        return response!;
    }

    public RespValue Ask(string command) => Ask(Split(command));

    /// <summary>
    /// Checks lines such as "b: GET key -> value". A line without a name is for the client a, and "+5" lets
    /// 5 ms pass. After the arrow comes all that any client receives, such as "1, c: [list x]".
    /// </summary>
    public void Play(string transcript)
    {
        foreach (var line in transcript.ReplaceLineEndings("\n").Split('\n'))
        {
            var (step, client) = (line.Split(" -> ")[0], line is [var name, ':', ..] ? name : 'a');
            if (step[0] == '+')
            {
                Pass(long.Parse(step));
            }
            else
            {
                var words = Split(step[1] == ':' ? step[2..] : step);
                ConnectionOf(client).Execute(words, value => _received.Add((client, value)));
            }
            var received = string.Join(", ", _received.Select(
                one => (one.Client == client ? "" : $"{one.Client}: ") + Show(one.Value)));
            _received.Clear();
            Assert.Equal(line, received is "" ? step : $"{step} -> {received}");
        }
    }

    public void Dispose()
    {
        _connections.Values.ToList().ForEach(static one => one.Dispose());
        Engine.Store.Clear();
        Engine.Store.Dispose();
        _lease?.Dispose();
    }

    [GeneratedRegex("`[^`]*`|[^ ]+", RegexOptions.None, 10_000)]
    private static partial Regex Word();

    private RedisConnection ConnectionOf(char client) => _connections[client] =
        _connections.GetValueOrDefault(client)
        ?? new RedisConnection(Engine, _connections.Count + 1, value => _received.Add((client, value)));

    private void Pass(long ms)
    {
        NowMicroseconds += ms * 1_000;
        while (_timers.TryPeek(out _, out var due) && due <= NowMicroseconds)
        {
            _timers.Dequeue()();
        }
    }
}
