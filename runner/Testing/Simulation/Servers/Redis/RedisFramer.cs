using System.Collections.Generic;
using System.IO;
using System.Linq;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Cuts a client's bytes into commands. A transaction is one call, which its EXEC makes.</summary>
internal sealed class RedisFramer : IRequestFramer
{
    private List<string[]>? _queued;    // null outside a transaction

    public BridgedRequest? Take(ByteQueue bytes)
    {
        RespValue? value;
        try
        {
            value = RespValue.Take(bytes);
        }
        catch (IOException)
        {
            value = RespValue.Null;
        }
        if (value is null)
        {
            return null;
        }
        if (value.List.Length == 0 || value.List.Any(static word => word is not ('$', not null, _)))
        {
            return new RedisRequest([]) { Refusal = "sent Redis bytes that are not a command in RESP." };
        }
        string[] words = [.. value.List.Select(static word => word.Text!)];
        return new RedisRequest(words) { Access = AccessOf(words) };
    }

    private DataAccess? AccessOf(string[] words)
    {
        switch (words.Option(0))
        {
            case "MULTI":
                _queued ??= [];
                return null;
            case "EXEC" or "DISCARD":
                (var queued, _queued) = (_queued, null);
                return queued is null || words.Option(0) != "EXEC" ? null : RedisAccess.OfTransaction(queued);
            default:
                _queued?.Add(words);
                return _queued is null ? RedisAccess.Of(words) : null;
        }
    }
}

/// <summary>One command of a client.</summary>
internal sealed class RedisRequest(string[] words) : BridgedRequest
{
    public string[] Words => words;
}
