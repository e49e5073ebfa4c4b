using System;
using System.Collections.Generic;
using System.Net;
using System.Threading.Tasks;

namespace Testbed.Net;

/// <summary>
/// Lets the connection attempts of one shard share their DNS lookups. A slow lookup can outlast its attempt,
/// and retries that started anew would never connect. An answer is kept twice as long as it took, so a fast
/// DNS server is asked each time.
/// </summary>
/// <param name="resolve">Returns no addresses for an unknown host.</param>
/// <param name="nowMs">A monotonic clock, which is also read on other threads.</param>
internal sealed class HostLookups(Func<string, Task<IPAddress[]>> resolve, Func<long> nowMs)
{
    private readonly List<(string Host, Task<Answer> Answer)> _lookups = [];

    public async Task<IPAddress[]> Find(string host)
    {
        var now = nowMs();
        _lookups.RemoveAll(it =>
            it.Answer.IsCompleted && it.Answer.GetAwaiter().GetResult().ExpiresMs <= now);
        if (_lookups.Find(it => it.Host == host).Answer is not { } answer)
        {
            _lookups.Add((host, answer = Ask(host, now)));
        }
        return (await answer).Addresses;
    }

    private async Task<Answer> Ask(string host, long beganMs)
    {
        var addresses = await resolve(host);
        var now = nowMs();
        return new Answer(addresses, addresses.Length == 0 ? now : now + (2 * (now - beganMs)));
    }

    private sealed record Answer(IPAddress[] Addresses, long ExpiresMs);
}
