using System.Collections.Generic;
using System.Net;
using System.Threading.Tasks;
using Testbed.Net;
using Xunit;

namespace Testbed.Tests.Net;

/// <summary>Tests the sharing of DNS lookups, with a resolver that answers when the test says so.</summary>
public sealed class HostLookupsTests
{
    private readonly List<TaskCompletionSource<IPAddress[]>> _asked = [];
    private readonly HostLookups _lookups;
    private long _nowMs;

    public HostLookupsTests() => _lookups = new HostLookups(Resolve, () => _nowMs);

    [Fact]
    public async Task A_retry_joins_the_running_lookup_of_its_host()
    {
        var (first, other, retry) = (_lookups.Find("a"), _lookups.Find("b"), _lookups.Find("a"));
        Assert.Equal(2, _asked.Count);

        _asked[0].SetResult([IPAddress.Loopback]);

        Assert.Equal([IPAddress.Loopback], await first);
        Assert.Equal([IPAddress.Loopback], await retry);
        Assert.False(other.IsCompleted);
    }

    [Theory]
    [InlineData(true, 5_000, 9_999, 1)]
    [InlineData(true, 5_000, 10_000, 2)]
    [InlineData(true, 0, 0, 2)]
    [InlineData(false, 5_000, 0, 2)]
    public async Task An_address_is_kept_twice_as_long_as_its_lookup_took(
        bool isFound, long tookMs, long laterMs, int expectedLookups)
    {
        var first = _lookups.Find("a");
        _nowMs += tookMs;
        _asked[0].SetResult(isFound ? [IPAddress.Loopback] : []);
        await first;
        _nowMs += laterMs;

        _ = _lookups.Find("a");

        Assert.Equal(expectedLookups, _asked.Count);
    }

    private Task<IPAddress[]> Resolve(string host)
    {
        _asked.Add(new());
        return _asked[^1].Task;
    }
}
