using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// The state that Redis keeps for one client: its protocol, database, transaction and wait. The bridge queues
/// a transaction itself. It is atomic, because the bridge serves one client at a time.
/// </summary>
/// <param name="engine">The run's Redis.</param>
/// <param name="id">The answer to CLIENT ID.</param>
/// <param name="push">Sends a message of a channel.</param>
internal sealed class RedisConnection(RedisEngine engine, long id, Action<RespValue> push)
    : IRedisSubscriber, IDisposable
{
    private const double WaitMsMax = 1e12;    // a longer timeout would overflow the virtual clock

    private RedisDatabase _database = new(engine.Store, 0, IsResp3: false);
    private string? _name;
    private List<string[]>? _queued;    // null outside a transaction
    private bool _hasRejected;          // the transaction has had an invalid command
    private RedisLink? _watcher;        // the real server tells whether watched keys have changed
    private bool _isWatching;
    private RedisWaiter? _waiter;

    public bool IsResp3 => _database.IsResp3;

    public bool IsWaiting => _waiter is not null;

    /// <summary>Responds at once, or when a blocking command has ended.</summary>
    /// <exception cref="RedisRefusalException">The command cannot be controlled.</exception>
    public void Execute(string[] words, Action<RespValue> respond)
    {
        engine.Store.Expire(engine.NowMs);
        var response = Admit(words);
        if (response.IsNull && RedisWaiters.TimeoutMs(words) is { } timeoutMs)
        {
            Wait(words, timeoutMs, respond);
        }
        else
        {
            respond(response);
        }
        engine.Waiters.Serve();
    }

    /// <summary>Rejects a command as a server that cannot work now, and returns the response.</summary>
    public RespValue Reject(string[] words, RespValue error)
    {
        if (words.Option(0) != "EXEC")
        {
            _hasRejected |= _queued is not null;
            return error;
        }
        EndTransaction();
        return RespValue.Error($"EXECABORT Transaction discarded because of: {error.Text}");
    }

    void IRedisSubscriber.Push(RespValue message) => push(message);

    public void Dispose()
    {
        if (_waiter is not null)
        {
            engine.Waiters.Remove(_waiter);
        }
        engine.Channels.Forget(this);
        _watcher?.Dispose();
    }

    private RespValue Admit(string[] words)
    {
        var name = words.Option(0);
        if (engine.Catalogue.Reject(words) is { } error)
        {
            return Reject(words, error);
        }
        var isSubscription = name.EndsWith("SUBSCRIBE", StringComparison.Ordinal);
        if (!IsResp3 && engine.Channels.HasSubscribed(this) && !isSubscription && name != "QUIT")
        {
            return name == "PING"
                ? RespValue.Strings("pong", words.ElementAtOrDefault(1) ?? "")
                : RespValue.Error(
                    $"ERR Can't execute '{engine.Catalogue.FullName(words)}': only (P|S)SUBSCRIBE / "
                        + "(P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
        }
        if (_queued is null || name is "EXEC" or "DISCARD" or "MULTI" or "WATCH" or "QUIT")
        {
            return Perform(words);
        }
        if (isSubscription || name == "HELLO")
        {
            throw new RedisRefusalException($"{name} in a transaction", "Send it before MULTI.");
        }
        _queued.Add(words);
        return RespValue.Status("QUEUED");
    }

    private RespValue Perform(string[] words) => engine.Catalogue.FullName(words) switch
    {
        "multi" or "watch" when _queued is not null => RejectInTransaction(words),
        "exec" or "discard" when _queued is null => RespValue.Error($"ERR {words.Option(0)} without MULTI"),
        "multi" => BeginTransaction(),
        "watch" => Watch(words),
        "exec" => Commit(),
        "discard" or "unwatch" => EndTransaction(),
        "hello" => Hello(words),
        "auth" or "quit" or "client|setinfo" => RespValue.Ok,
        "client|id" => RespValue.Of(id),
        "client|getname" => RespValue.Of(_name),
        "client|setname" => SetName(words[2]),
        "subscribe" or "psubscribe" or "ssubscribe" => engine.Channels.Subscribe(this, words),
        "unsubscribe" or "punsubscribe" or "sunsubscribe" => engine.Channels.Unsubscribe(this, words),
        _ => engine.Perform(ref _database, words),
    };

    private RespValue BeginTransaction()
    {
        _queued = [];
        return RespValue.Ok;
    }

    /// <summary>The server's version decides the words, and whether the transaction can still run.</summary>
    private RespValue RejectInTransaction(string[] words)
    {
        var link = engine.Store.Link;
        link.Demand("MULTI");
        var error = link.Ask(words);
        _hasRejected |= link.Ask("EXEC").IsError;
        return error;
    }

    private RespValue Watch(string[] words)
    {
        (_watcher, _isWatching) = (_watcher ?? engine.Store.NewLink(), true);
        var keys = words.Skip(1).Select(_database.Key).Select(engine.Store.RealName);
        return _watcher.Demand(["WATCH", .. keys]);
    }

    private RespValue Commit()
    {
        var (queued, hasRejected, hasConflict) = (_queued!, _hasRejected, false);
        if (_isWatching)
        {
            _watcher!.Demand("MULTI");
            (hasConflict, _isWatching) = (_watcher.Demand("EXEC").IsNull, false);
        }
        EndTransaction();
        if (hasRejected)
        {
            return RespValue.Error("EXECABORT Transaction discarded because of previous errors.");
        }
        return hasConflict ? RespValue.NullArray : RespValue.Array(queued.Select(Perform));
    }

    private RespValue EndTransaction()
    {
        if (_isWatching)
        {
            _watcher!.Demand("UNWATCH");
        }
        (_queued, _hasRejected, _isWatching) = (null, false, false);
        return RespValue.Ok;
    }

    /// <summary>Accepts any login, as AUTH does.</summary>
    private RespValue Hello(string[] words)
    {
        if (words.Length > 1 && words.Integer(1) is not (2 or 3))
        {
            return RespValue.Error("NOPROTO unsupported protocol version");
        }
        for (var at = 2; at < words.Length; at += words.Option(at) == "AUTH" ? 3 : 2)
        {
            var response = (words.Option(at), words.Length - at) switch
            {
                ("AUTH", >= 3) => RespValue.Ok,
                ("SETNAME", >= 2) => SetName(words[at + 1]),
                _ => RespValue.Error($"ERR Syntax error in HELLO option '{words[at]}'"),
            };
            if (response.IsError)
            {
                return response;
            }
        }
        _database = _database with { IsResp3 = words.Length > 1 ? words[1] == "3" : IsResp3 };
        var real = engine.Store.LinkFor(IsResp3).Hello;
        return real.WithField("id", RespValue.Of(id)).WithField("modules", RespValue.Array());
    }

    private RespValue SetName(string name)
    {
        var response = engine.Store.Link.Ask("CLIENT", "SETNAME", name);
        _name = response.IsError ? _name : engine.Store.Link.Demand("CLIENT", "GETNAME").Text;
        return response;
    }

    private void Wait(string[] words, double timeoutMs, Action<RespValue> respond)
    {
        var waiter = _waiter = engine.Waiters.Add(_database, words, response =>
        {
            _waiter = null;
            respond(response);
        });
        if (timeoutMs is > 0 and < WaitMsMax)
        {
            engine.Clock.After(timeoutMs, () =>
            {
                if (engine.Waiters.Remove(waiter))
                {
                    waiter.Respond(RespValue.NullArray);
                }
            });
        }
    }
}
