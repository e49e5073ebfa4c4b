using System;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Testing;

/// <summary>
/// One client's connection through a proxy. Handles one request at a time, as Kafka does, so a delayed
/// request also delays the later ones.
/// </summary>
internal sealed class ProxyConnection(Socket client, int broker, ProxyOptions options) : IDisposable
{
    private const int CreationPollsMax = 250;
    private const int CreationPollMs = 20;

    private readonly Socket _upstream = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly RequestRules _rules = options.Rules;
    private IConnectionTap? _tap;
    private bool _hasBegun;
    private bool _hasBegunLogin;

    /// <summary>The client.id of the latest request; null before the first.</summary>
    public string? ClientId { get; private set; }

    private string Client => string.IsNullOrEmpty(ClientId) ? "a client" : $"the client {ClientId}";

    /// <summary>Completes when the client or the broker closes the connection.</summary>
    public async Task Run(int brokerPort)
    {
        try
        {
            (client.NoDelay, _upstream.NoDelay) = (true, true);
            await _upstream.ConnectAsync(IPAddress.Loopback, brokerPort);
            await using var down = await OpenClientStream();
            await using var up = new NetworkStream(_upstream);
            while (await PassOne(down, up))
            {
            }
        }
        catch (Exception error) when (error is InvalidDataException or MalformedMessageException)
        {
            options.Journal?.AddRefusal($"{Client} was disconnected: {error.Message}");
        }
        catch (AuthenticationException error)
        {
            options.Journal?.AddRefusal("a client has failed the TLS handshake. It must use TLS, and trust "
                + $"the cluster's CA file ({error.GetBaseException().Message})");
        }
        catch (Exception error) when (error is IOException or SocketException or ObjectDisposedException)
        {
            // The client or the broker has closed the connection.
        }
        finally
        {
            Dispose();
            _tap?.OnClosed();
            options.Positions?.OnClosed(this);
            options.Members?.OnClosed(this);
        }
    }

    public void Dispose()
    {
        client.Dispose();
        _upstream.Dispose();
    }

    private static async Task<byte[]> Exchange(Stream up, byte[] frame)
    {
        await up.WriteAsync(frame);
        return await ProxyFrames.Read(up);
    }

    private async Task<Stream> OpenClientStream()
    {
        var plain = new NetworkStream(client);
        if (options.Certificate is not { } certificate)
        {
            return plain;
        }
        var tls = new SslStream(plain);
        try
        {
            await tls.AuthenticateAsServerAsync(
                new SslServerAuthenticationOptions { ServerCertificateContext = certificate });
            return tls;
        }
        catch
        {
            await tls.DisposeAsync();
            throw;
        }
    }

    /// <summary>A broker sends nothing between requests, unless it closes an idle connection.</summary>
    private async Task<byte[]> NextRequest(Stream down)
    {
        using var watch = new CancellationTokenSource();
        var request = ProxyFrames.Read(down);
        var closed = _upstream.ReceiveAsync(new byte[1], SocketFlags.Peek, watch.Token).AsTask();
        if (await Task.WhenAny(request, closed) == closed)
        {
            client.Shutdown(SocketShutdown.Both);
        }
        await watch.CancelAsync();
        await ((Task)closed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await request;
    }

    /// <summary>Handles one request. Returns false if the connection must be closed.</summary>
    private async Task<bool> PassOne(Stream down, Stream up)
    {
        var frame = await NextRequest(down);
        var (header, request) = ProxyFrames.ParseRequest(frame);
        OnRequest(header, request);
        if (request is null)
        {
            await down.WriteAsync(await Exchange(up, frame));
            return true;
        }
        var effect = (_tap is null ? null : await _tap.OnRequest(request)) ?? Match(request);
        await Task.Delay(effect?.Delay ?? TimeSpan.Zero);
        var hasResponse = request is not ProduceRequest { Acks: 0 };
        if (effect is { LosesRequest: true } || (effect is { Error: not null } && !hasResponse))
        {
            return false;
        }
        var own = effect is { Error: not null } ? await Refuse(up, frame, effect) : effect?.Response;
        if (own is not null)
        {
            await down.WriteAsync(ProxyFrames.Encode(header, own));
            return true;
        }
        var (responseFrame, response) = await Forward(up, frame, header, request);
        if ((_tap is not null && !await _tap.OnResponse(request, response))
            || (hasResponse && effect is { LosesResponse: true }))
        {
            return false;
        }
        await down.WriteAsync(responseFrame);
        if (request is SaslHandshakeRequest login && header.RequestApiVersion == 0
            && response is SaslHandshakeResponse { ErrorCode: ErrorCode.None })
        {
            await PassBareLogin(down, up, login.Mechanism);
        }
        return true;
    }

    private void OnRequest(RequestHeader header, IRequest? request)
    {
        var api = (ApiKey)header.RequestApiKey;
        ClientId = header.ClientId;
        if (!_hasBegun && ClientId != RequestRules.OwnClientId)
        {
            _tap = _rules.Tap(client, broker);
        }
        _hasBegun = true;
        _hasBegunLogin |= api == ApiKey.SaslHandshake;
        if (options.HasSasl && !_hasBegunLogin && api != ApiKey.ApiVersions)
        {
            options.Journal?.AddRefusal($"{Client} was disconnected: it has not logged in with SASL");
        }
        if (request is null)
        {
            _tap?.OnUnknownVersion(api, header.RequestApiVersion);
            var words = $"{api} of {Client}: version {header.RequestApiVersion} is not supported";
            options.Journal?.AddRefusal(words, api, ErrorCode.UnsupportedVersion);
            return;
        }
        options.Positions?.OnRequest(this, ClientId, request);
        if (ResponseRefusals.GroupOf(request) is { } group)
        {
            options.Journal?.AddGroup(group);
        }
    }

    private RuleEffect? Match(IRequest request)
    {
        var effect = _rules.Match(request, ClientId, broker);
        if (effect is not null)
        {
            options.Journal?.AddFault($"{request.ApiKey} of {Client} at broker {broker} {effect.Describe()}");
        }
        return effect;
    }

    /// <summary>
    /// Returns a response with the error. The broker handles the partitions that it spares.
    /// </summary>
    private async Task<IResponse> Refuse(Stream up, byte[] frame, RuleEffect effect)
    {
        var (header, hit) = ProxyFrames.ParseRequest(frame);
        if (effect.Partition is not { } partition)
        {
            return ErrorResponses.To(hit!, header.RequestApiVersion, effect.Error!.Value);
        }
        var spared = ProxyFrames.ParseRequest(frame).Request!;
        RequestPartitions.Keep(hit!, it => _rules.PartitionOf(it) == partition);
        RequestPartitions.Keep(spared, it => _rules.PartitionOf(it) != partition);
        var errors = ErrorResponses.To(hit!, header.RequestApiVersion, effect.Error!.Value);
        if (RequestPartitions.Of(spared).Count == 0)
        {
            return errors;
        }
        var (responseFrame, _) = await Forward(up, ProxyFrames.Encode(header, spared), header, spared);
        var response = ProxyFrames.ParseResponse(header, responseFrame!);

        // Only parsed names compare equal, because a version has either the name or the id of a topic.
        RequestPartitions.Merge(
            response, ProxyFrames.ParseResponse(header, ProxyFrames.Encode(header, errors)));
        return response;
    }

    /// <summary>Returns the broker's response, or nulls for a Produce request with acks=0.</summary>
    private async Task<(byte[]? Frame, IResponse? Response)> Forward(
        Stream up, byte[] frame, RequestHeader header, IRequest request)
    {
        if (request is ProduceRequest { Acks: 0 })
        {
            await up.WriteAsync(frame);
            return (null, null);
        }
        for (var polls = 0; ; polls++)
        {
            var responseFrame = await Exchange(up, frame);
            var response = ProxyFrames.ParseResponse(header, responseFrame);
            if (polls == CreationPollsMax || !IsCreatingTopics(request, response))
            {
                OnResponse(header, request, response);
                return (responseFrame, response);
            }
            await Task.Delay(CreationPollMs);
        }
    }

    private bool IsCreatingTopics(IRequest request, IResponse response) =>
        options.SyncTopicCreation
        && (request, response) is (MetadataRequest { AllowAutoTopicCreation: true }, MetadataResponse found)
        && found.Topics.Any(
            static it => it.ErrorCode is ErrorCode.UnknownTopicOrPartition or ErrorCode.LeaderNotAvailable);

    private void OnResponse(RequestHeader header, IRequest request, IResponse response)
    {
        if (response is MetadataResponse metadata)
        {
            _rules.Learn(metadata);
        }
        options.Positions?.OnResponse(ClientId, response);
        options.Members?.OnResponse(this, ClientId, request, response);
        if (options.Journal is { } journal)
        {
            foreach (var item in ResponseRefusals.Of(request, response, header.RequestApiVersion, _rules))
            {
                journal.AddRefusal($"{request.ApiKey} of {Client}{item}", request.ApiKey, item.Error);
            }
        }
    }

    /// <summary>After version 0 of SaslHandshake, the messages of the login have no request header.</summary>
    private async Task PassBareLogin(Stream down, Stream up, string mechanism)
    {
        var rounds = mechanism.StartsWith("SCRAM", StringComparison.Ordinal) ? 2 : 1;
        for (var round = 0; round < rounds; round++)
        {
            var message = await ProxyFrames.Read(down);
            try
            {
                await down.WriteAsync(await Exchange(up, message));
            }
            catch (IOException)
            {
                options.Journal?.AddRefusal($"{Client} was disconnected: its {mechanism} login has failed");
                throw;
            }
        }
    }
}
