using System;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// Prepares a new channel for requests. It negotiates the API versions, and then logs in if the connection
/// uses SASL. It closes the channel if a step fails.
/// </summary>
/// <param name="shard">Provides the time and the nonces.</param>
/// <param name="options">The settings of the connection.</param>
/// <param name="channel">The channel to prepare.</param>
/// <param name="host">The name by which the client knows the broker.</param>
/// <param name="watch">Starts the timeout of a request.</param>
internal sealed class ConnectionSetup(
    IShard shard, ConnectionOptions options, BrokerChannel channel, string host, Action<PendingRequest> watch)
{
    private Instant _renewAt = Instant.Never;

    /// <summary>The broker's API versions; null until they are negotiated.</summary>
    public BrokerVersions? Versions { get; private set; }

    /// <summary>True while other requests may be sent.</summary>
    public bool IsDone { get; private set; }

    /// <summary>Why the SASL login has failed; otherwise null.</summary>
    public string? Problem { get; private set; }

    public void Begin() => RequestVersions(ApiCatalogue.Of(ApiKey.ApiVersions).HighestStableVersion);

    /// <summary>Re-authenticates if the session is about to expire (KIP-368).</summary>
    public void RenewIfDue()
    {
        if (IsDone && _renewAt != Instant.Never && shard.Now >= _renewAt)
        {
            shard.Trace.Mark("client.reauthenticated");
            LogIn();
        }
    }

    private void RequestVersions(short version)
    {
        var request = new ApiVersionsRequest
        {
            ClientSoftwareName = options.SoftwareName,
            ClientSoftwareVersion = options.SoftwareVersion,
        };
        Send(request, version, response => OnVersions((ApiVersionsResponse)response, version));
    }

    private void OnVersions(ApiVersionsResponse response, short askedVersion)
    {
        if (response.ErrorCode == ErrorCode.None)
        {
            Versions = new BrokerVersions(response);
            LogIn();
        }
        else if (response.ErrorCode == ErrorCode.UnsupportedVersion && askedVersion > 0)
        {
            shard.Trace.Mark("client.versions-fallback");
            var older = (short)(askedVersion - 1);
            var isListed = new BrokerVersions(response).TryPick(ApiKey.ApiVersions, older, out var next);
            RequestVersions(isListed ? next : (short)0);
        }
        else
        {
            var isWaiting = response.ErrorCode == ErrorCode.LeaderNotAvailable;
            channel.Close(isWaiting ? CloseReason.NoQuorum : CloseReason.Local);
        }
    }

    private void LogIn()
    {
        IsDone = options.Security.Sasl is null;
        if (options.Security.Sasl is not { } credentials)
        {
            return;
        }
        var login = new SaslLogin(shard, credentials);
        if (login.NeedsTicket)
        {
            _ = LogInWithTicket(login);
            return;
        }
        Continue(login, login.Begin());
    }

    private async EngineTask LogInWithTicket(SaslLogin login)
    {
        var hasTicket = await login.FetchTicket(host);
        if (!channel.IsEnded)
        {
            Continue(login, hasTicket ? login.Begin() : null);
        }
    }

    private void Continue(SaslLogin login, IRequest? next)
    {
        if (next is not null)
        {
            Send(next, SaslLogin.Version, response => Continue(login, login.OnResponse(response)));
            return;
        }
        (IsDone, Problem, _renewAt) = (login.Problem is null, login.Problem, login.RenewAt);
        if (!IsDone)
        {
            channel.Close(login.Failure);
        }
    }

    /// <summary>The timeout starts after the requests in flight, which may be long polls.</summary>
    private void Send(IRequest request, short version, Action<IResponse> onResponse)
    {
        var start = shard.Now;
        foreach (var earlier in channel.InFlight)
        {
            start = Instant.Max(start, earlier.DeadlineAt);
        }
        var terms = new RequestOptions(start.MsSince(shard.Now) + options.SetupTimeoutMs)
        {
            OutlastsThrottling = true,
        };
        var pending = new PendingSetup(request, terms, onResponse);
        watch(pending);
        channel.Send(pending, version);
    }
}
