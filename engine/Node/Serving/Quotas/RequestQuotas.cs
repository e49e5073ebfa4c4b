using System;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Settings;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Serving;

/// <summary>
/// Applies a broker's quotas for produced bytes, fetched bytes and request time (KIP-13, KIP-124). A request
/// over a quota still runs. Its response has a throttle time, for which the connection is muted (KIP-219).
/// Requests of other brokers are exempt.
/// </summary>
internal sealed class RequestQuotas
{
    private const long TicksPerPercent = 10 * Instant.TicksPerMs;

    private readonly NodeContext _node;
    private readonly QuotaLedger _produced;
    private readonly QuotaLedger _fetched;
    private readonly QuotaLedger _time;
    private readonly int _windowMs;

    public RequestQuotas(NodeContext node)
    {
        var seconds = node.Settings.Values.Get(Setting.Network.QuotaWindowSizeSeconds);
        (_node, _windowMs) = (node, (int)QuotaLedger.BurstMs(1, seconds));
        BurstMs = QuotaLedger.BurstMs(node.Settings.Values.Get(Setting.Network.QuotaWindowNum) - 1, seconds);
        _produced = new QuotaLedger("producer_byte_rate", BurstMs);
        _fetched = new QuotaLedger("consumer_byte_rate", BurstMs);
        _time = new QuotaLedger("request_percentage", BurstMs, TicksPerPercent);
    }

    /// <summary>For how long an unused quota accumulates.</summary>
    public long BurstMs { get; }

    /// <summary>Whether any quota is set. If not, requests need not pass through this class.</summary>
    public bool AreSet => _node.Image.LimitsClients;

    /// <summary>
    /// Called before the handler. Returns the account to which the handler's time is charged.
    /// </summary>
    public TokenBucket? Begin(Exchange exchange, IRequest request)
    {
        var (access, now) = (exchange.Access, _node.Shard.Now);
        if (RequestGate.IsOfBroker(access, request) || OwnClients.HaveSent(access, request, _node.Image))
        {
            return null;
        }
        if (request is ProduceRequest && _produced.AccountOf(_node.Image, access, now) is { } bytes)
        {
            Charge(exchange, bytes, long.Max(exchange.RequestBytes, exchange.SkimmedBytes));
        }
        return ThrottleByTime(exchange);
    }

    /// <summary>Applies only request_percentage, and returns its account.</summary>
    public TokenBucket? ThrottleByTime(Exchange exchange)
    {
        var time = _time.AccountOf(_node.Image, exchange.Access, _node.Shard.Now);
        exchange.Throttle(Math.Min(time?.WaitMs(_node.Shard.Now) ?? 0, _windowMs));
        return time;
    }

    /// <summary>Returns the account for a consumer's fetched bytes; null without a quota.</summary>
    public TokenBucket? OfFetch(Exchange exchange, IRequest request) =>
        OwnClients.HaveSent(exchange.Access, request, _node.Image)
            ? null
            : _fetched.AccountOf(_node.Image, exchange.Access, _node.Shard.Now);

    /// <summary>A larger response would mute the connection for longer than clients wait.</summary>
    public int FetchLimit(TokenBucket account, int bytesMax) =>
        (int)Math.Min(bytesMax, Math.Min(account.PerKilosecond / 1000, bytesMax) * BurstMs / 1000);

    public void Charge(Exchange exchange, TokenBucket account, long bytes)
    {
        account.Spend(_node.Shard.Now, bytes);
        exchange.Throttle(account.WaitMs(_node.Shard.Now));
    }
}
