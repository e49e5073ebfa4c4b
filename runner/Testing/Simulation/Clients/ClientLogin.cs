using System;
using Confluent.Kafka;
using Testbed.Foundation;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>
/// Holds the SASL password or OAuth token of a client, and decides whether the brokers accept it. The
/// simulated listeners have no SASL, so the client's connections ask this object before each request.
/// </summary>
internal sealed class ClientLogin(ClientLink link)
{
    private const int RefreshPercent = 80;    // of a token's lifetime, as in librdkafka
    private const long RetryMs = 10_000;      // librdkafka's pause after a refresh has failed

    private string? _secret = link.Settings.Text("sasl.password");
    private Instant _expiresAt = Instant.Never;
    private Action? _refresh;    // null unless the client needs tokens
    private int _refreshCount;
    private string? _failure;

    public bool UsesOAuth => UsesSasl && link.Settings.Text("sasl.mechanism") == "OAUTHBEARER";

    private bool UsesSasl => link.Settings.Word("security.protocol") is "sasl_ssl" or "sasl_plaintext";

    public void Start<T>(T client, Action<T, string>? onRefresh)
    {
        if (onRefresh is not null && link.Terms.RequiresTokens && UsesOAuth)
        {
            _secret = null;
            _refresh = () => onRefresh(client, link.Settings.Text("sasl.oauthbearer.config")!);
            _ = RefreshIn(0);
        }
    }

    public void SetPassword(string password) => _secret = UsesOAuth ? _secret : password;

    public void SetToken(string token, long leftMs)
    {
        (_secret, _failure) = (token, null);
        if (_refresh is not null)
        {
            _expiresAt = link.Shard.Now.PlusMs(Math.Min(leftMs, Timeouts.ForeverMs));
            _ = RefreshIn(_expiresAt.MsSince(link.Shard.Now) * RefreshPercent / 100);
        }
    }

    /// <summary>The former token stays in use. librdkafka does not repeat an equal failure.</summary>
    public void OnRefreshFailed(string failure)
    {
        if (failure != _failure)
        {
            link.Notices.Report(Errors.Of(
                ErrorCode.Local_Authentication, $"Failed to acquire SASL OAUTHBEARER token: {failure}"));
        }
        _failure = failure;
        if (_refresh is not null)
        {
            _ = RefreshIn(RetryMs);
        }
    }

    /// <summary>Reports a refusal, unless the client still waits for its first token.</summary>
    public bool IsAccepted(NetworkAddress broker)
    {
        if (_secret is null)
        {
            return _refresh is null;
        }
        if (link.Shard.Now < _expiresAt && !(link.Terms.ExpiredSecrets.Contains(_secret) && UsesSasl))
        {
            return true;
        }
        link.Notices.OnLoginRefused(broker);
        return false;
    }

    /// <summary>A handler that sets neither a token nor a failure is never called again.</summary>
    private async EngineTask RefreshIn(long ms)
    {
        var number = ++_refreshCount;
        if ((ms == 0 || await link.Pause(ms)) && number == _refreshCount)
        {
            link.Handlers.Post(() => link.Notices.Run(_refresh!));
        }
    }
}
