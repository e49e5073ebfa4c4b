using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Carries out publish and subscribe, so that no channel of a shared server is involved.</summary>
internal sealed class RedisChannels(RedisOrder order)
{
    // The kinds of subscriptions are the prefixes of their commands.
    private const string Channel = "";
    private const string Pattern = "p";
    private const string Shard = "s";

    private readonly List<Subscription> _all = [];    // the oldest first

    public bool HasSubscribed(IRedisSubscriber client) => _all.Exists(one => one.Client == client);

    public void Forget(IRedisSubscriber client) => _all.RemoveAll(one => one.Client == client);

    /// <summary>Carries out SUBSCRIBE, PSUBSCRIBE or SSUBSCRIBE.</summary>
    public RespValue Subscribe(IRedisSubscriber client, string[] words)
    {
        if (words.Skip(1).Any(IsOfKeyspace))
        {
            throw new RedisRefusalException("the keyspace notifications", "Publish a message instead.");
        }
        var name = words[0].ToLowerInvariant();
        return RespValue.Several(words.Skip(1).Select(channel =>
        {
            var subscription = new Subscription(client, name[..^"subscribe".Length], channel);
            if (!_all.Contains(subscription))
            {
                _all.Add(subscription);
            }
            return Confirmation(name, subscription);
        }));
    }

    /// <summary>Carries out UNSUBSCRIBE, PUNSUBSCRIBE or SUNSUBSCRIBE.</summary>
    public RespValue Unsubscribe(IRedisSubscriber client, string[] words)
    {
        var name = words[0].ToLowerInvariant();
        var kind = name[..^"unsubscribe".Length];
        var own = _all.Where(one => one.Client == client && one.Kind == kind).Select(static one => one.Name!);
        string?[] channels = words.Length > 1 ? words[1..] : [.. order.Arrange(own)];
        return RespValue.Several(channels.DefaultIfEmpty().Select(channel =>
        {
            var subscription = new Subscription(client, kind, channel);
            _all.Remove(subscription);
            return Confirmation(name, subscription);
        }));
    }

    /// <summary>Carries out PUBLISH or SPUBLISH.</summary>
    public RespValue Publish(string[] words)
    {
        var (kind, channel) = (words.Option(0) == "PUBLISH" ? Channel : Shard, words[1]);
        var direct = _all.Where(one => one.Kind == kind && one.Name == channel);
        var matching = _all.Where(one => kind == Channel && one.Kind == Pattern)
            .Where(one => RedisWords.Matches(one.Name!, channel));
        var receivers = direct.Concat(order.Arrange(matching, static one => one.Name!)).ToList();
        foreach (var receiver in receivers)
        {
            string[] pattern = receiver.Kind == Pattern ? [receiver.Name!] : [];
            var message = RespValue.Strings([receiver.Kind + "message", .. pattern, channel, words[2]]);
            receiver.Client.Push(RespValue.Push(message.List));
        }
        return RespValue.Of(receivers.Count);
    }

    /// <summary>Carries out PUBSUB.</summary>
    public RespValue Describe(string[] words)
    {
        var kind = words.Option(1) switch
        {
            "NUMPAT" => Pattern,
            "CHANNELS" or "NUMSUB" => Channel,
            _ => Shard,
        };
        var names = _all.Where(one => one.Kind == kind).Select(static one => one.Name!).ToList();
        return words.Option(1) switch
        {
            "NUMPAT" => RespValue.Of(names.Distinct().Count()),
            "NUMSUB" or "SHARDNUMSUB" => RespValue.Array(words.Skip(2).SelectMany(
                name => new[] { RespValue.Of(name), RespValue.Of(names.Count(one => one == name)) })),
            _ => RespValue.Strings(order.Arrange(names.Distinct())
                .Where(name => RedisWords.Matches(words.ElementAtOrDefault(2) ?? "*", name))),
        };
    }

    private static bool IsOfKeyspace(string channel) =>
        channel.StartsWith("__key", StringComparison.Ordinal) && channel.Contains("__:");

    private RespValue Confirmation(string command, Subscription changed)
    {
        var isShard = changed.Kind == Shard;
        var count = _all.Count(one => one.Client == changed.Client && (one.Kind == Shard) == isShard);
        return RespValue.Push(RespValue.Of(command), RespValue.Of(changed.Name), RespValue.Of(count));
    }

    private sealed record Subscription(IRedisSubscriber Client, string Kind, string? Name);
}

/// <summary>A connection that can subscribe to channels.</summary>
internal interface IRedisSubscriber
{
    /// <summary>Called for each message, while the publisher's command runs.</summary>
    void Push(RespValue message);
}
