using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Testing.Processes.Relays;

/// <summary>
/// Notes what the relays of one run have seen. A test whose relay reads no request would pass without any
/// error of that server. Thread-safe.
/// </summary>
internal sealed class RelayTraffic
{
    /// <summary>The last request of each protocol that the relay could not read.</summary>
    private readonly ConcurrentDictionary<(string Server, ServerProtocol Protocol), ServerRequest> _unread =
        new();

    private readonly ConcurrentDictionary<string, bool> _read = new();    // by server

    /// <summary>Call it also for the requests before the first input.</summary>
    public void Add(string server, ServerRequest request)
    {
        // A login has no shape. A driver of MongoDB greets the relay even if its commands go elsewhere.
        if (request is { CanFail: true }
            or { IsOpaque: false, Protocol: not ServerProtocol.Mongo, Shape: not "" })
        {
            _read[server] = true;
        }
        else
        {
            _unread[(server, request.Protocol)] = request;
        }
    }

    /// <summary>
    /// Returns a reason and its fix for each server whose relay has been of no use. One for dead letters is
    /// called only after a fault.
    /// </summary>
    public IEnumerable<string> Problems(TestOptions options) =>
        from server in options.Relays.Select(static it => it.Name)
            .Concat(options.HttpServers.Select(static it => it.Name))
            .Except([.. options.LeftOut, .. options.DeadLetters, .. _read.Keys])
        where !TopicRoles.IsSurelyForDeadLetters(server)
        let problem = ProblemOf(server, options)
        where problem is not null
        select problem;

    /// <summary>The user of --relay may want only the faults of connections, as for Redis.</summary>
    private string? ProblemOf(string server, TestOptions options)
    {
        var requests = _unread.Where(it => it.Key.Server == server).Select(static it => it.Value).ToList();
        var seen = requests.ConvertAll(static it => it.Protocol);
        var isHttp = options.HttpServers.Any(it => it.Name == server);
        if (!requests.Exists(static it => it.IsOpaque))
        {
            var fix = seen.Contains(ServerProtocol.Mongo)
                ? "Add directConnection=true to its URL, because the driver otherwise bypasses the relay."
                : $"Check that it connects to {{{server}}}, or set --pause if it calls late.";
            return $"{options.Name} has sent no request to {server}. {fix} If it needs that server only "
                + $"after an error, add --leave-out {server}.";
        }
        var isKnown = seen.Contains(ServerProtocol.Encrypted) || seen.Contains(ServerProtocol.Http2);
        if (!isHttp && !(isKnown && options.Effects.Contains(CallEffect.Fail)))
        {
            return null;
        }
        var cause = seen.Contains(ServerProtocol.Encrypted)
            ? "are encrypted. Turn off TLS in the client"
            : "use HTTP/2, gRPC or another protocol that the relay cannot read. Use HTTP/1.1";
        return $"The connections to {server} {cause}, or test only the connections, with --relay and "
            + "with --faults that lack fail.";
    }
}
