using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Net;
using Testbed.Node.Authorization;
using Testbed.Node.Registry;
using Testbed.Node.Settings;
using Testbed.Operations;
using Testbed.Operations.Sessions;
using Testbed.Schemas;
using Testbed.Wire.Messages;

namespace Testbed.Server.Web;

/// <summary>
/// Connects to the node's Kafka listener with the credentials of an HTTP request. The broker therefore checks
/// the login and every permission itself. No login is cached, so a revoked password or ACL applies at once.
/// Brokers see the node's address, so the console refuses a user whose own address has fewer rights.
/// </summary>
internal sealed class WebLogin(WebSettings settings, NodeHost node, WebSessions sessions)
{
    private const int UsersRememberedMax = 1_000;
    private const string Challenge = "Basic realm=\"Testbed\", charset=\"UTF-8\"";
    private const string NeedsHttps =
        "the console must check your certificate; set http.listener to an https address";
    private const string NeedsDescribe = "this needs the permission Describe on the cluster";

    private ListenerSecurity Listener => settings.Security;

    private NetworkAddress Address => settings.Kafka.Port != 0
        ? settings.Kafka
        : settings.Kafka with { Port = node.Ports[settings.ListenerIndex] };

    private bool NamesUsersByCertificate => settings.NeedsCertificate && !Listener.Protocol.UsesSasl();

    /// <summary>
    /// True if the node's certificate would give a user more than their own. It gives nothing more if HTTPS
    /// has checked theirs, and no authorizer tells users apart.
    /// </summary>
    private bool WouldLendPermissions =>
        NamesUsersByCertificate && (settings.HasAuthorizer || !settings.IsHttps);

    private ITlsLayer? Tls => !Listener.Protocol.UsesTls() ? null
        : node.ClientTlsOf(Listener, hasIdentity: settings.NeedsCertificate && !WouldLendPermissions);

    /// <summary>Demands the certificate that the handshake of HTTPS has only asked for.</summary>
    public void RequireCertificate(WebCall call)
    {
        if (settings.IsHttps && settings.NeedsCertificate
            && (call.Connection.Peer.Name is null || call.Connection.Listener != Listener))
        {
            call.Http.Response.Headers.Connection = "close";
            throw WebCall.Refusal(403, $"connect with a client certificate of listener {Listener.Name}");
        }
    }

    /// <summary>Runs a page of the console as the user of the request.</summary>
    public Task AsUser(WebCall call, Func<ClientSession, Task> page) => WouldLendPermissions
        ? throw WebCall.Refusal(403, settings.HasAuthorizer
            ? "the console cannot act with the certificate of a user; add a listener with SASL_SSL"
            : NeedsHttps)
        : Try(call, async session =>
        {
            var isKnown = await session.Run(
                async it => await it.FindBrokers(it.Shard.Now.PlusMs(WebCall.TimeoutMs)) ? true
                    : it.LastFailure == CloseReason.Authentication ? Refused(it.LoginProblem)
                    : throw Unreachable(it.Options.Bootstrap[0], it.LastFailure),
                call.Cancel);
            if (isKnown)
            {
                await RequireSameRights(call, session);
                await (call.IsTransfer ? sessions.Transfer(call, () => page(session)) : page(session));
            }
            return isKnown;
        });

    /// <summary>Requires a user who may describe the cluster.</summary>
    public async Task RequireOperator(WebCall call)
    {
        if (!settings.IsOpen && !await MayDescribeCluster(call, logsDenial: true))
        {
            throw WebCall.Refusal(403, NeedsDescribe);
        }
    }

    /// <summary>
    /// Whether a request is of an operator. Unlike <see cref="RequireOperator"/>, it needs no login.
    /// </summary>
    public async Task<bool> IsOperator(WebCall call)
    {
        var lacksLogin = Listener.Protocol.UsesSasl()
            ? call.Http.Request.Headers.Authorization.Count == 0
            : settings.NeedsCertificate && call.Connection.Peer.Name is null;
        return settings.IsOpen || (!lacksLogin && await MayDescribeCluster(call, logsDenial: false));
    }

    /// <summary>Checks the login, and returns a function that calls the registry as that user.</summary>
    public async Task<Func<RegistryRequest, Task<RegistryResponse>>> Registry(WebCall call)
    {
        var who = At(call, await UserOf(call));
        var cause = settings.IsReadOnly && settings.RegistryFollowsConsole ? "http.console=read-only" : null;
        return it => node.CallRegistry(it with { Who = who, ReadOnlyBy = cause }, SchemaFormats.All);
    }

    /// <summary>Like <see cref="Registry"/>, for the GET requests of a codec.</summary>
    public async Task<Func<string, ValueTask<(int Status, string Body)>>> RegistryReader(WebCall call)
    {
        var registry = await Registry(call);
        return async target =>
        {
            var (status, body) = await registry(new RegistryRequest("GET", target)).WaitAsync(call.Cancel);
            return (status, body);
        };
    }

    /// <summary>
    /// A browser forgets a password only when another login succeeds. This accepts only the user signed-out
    /// without a password, which no other route accepts.
    /// </summary>
    public static Task SignOut(WebCall call)
    {
        if (call.Http.Request.Headers.Authorization == $"Basic {Convert.ToBase64String("signed-out:"u8)}")
        {
            return call.Respond(new { isSignedOut = true });
        }
        call.Http.Response.Headers.WWWAuthenticate = Challenge;
        throw WebCall.Refusal(401, "use the button Sign out of the console");
    }

    /// <summary>A session without SASL is anonymous, whatever certificate the browser has.</summary>
    public async Task<string> UserOf(ClientSession session) => session.Security.Sasl is { } sasl
        ? await UserOf(sasl) ?? throw WebCall.Refusal(401, "the token has expired")
        : Requester.Anonymous;

    public async Task ShowUser(WebCall call) => await call.Respond(new
    {
        name = await UserOf(call) is var user && user == Requester.Anonymous ? null : user,
        canSignOut = Listener.Protocol.UsesSasl(),
    });

    /// <summary>
    /// An IPv4 client of a socket for both families has an address of the form ::ffff:10.0.0.7.
    /// </summary>
    private static Requester At(WebCall call, string user) => call.Http.Connection.RemoteIpAddress switch
    {
        { IsIPv4MappedToIPv6: true } mapped => Requester.Of(user, $"{mapped.MapToIPv4()}"),
        var address => Requester.Of(user, $"{address}"),
    };

    private async Task<string> UserOf(WebCall call)
    {
        if (!Listener.Protocol.UsesSasl())
        {
            return call.Connection.Peer.Name
                ?? (settings.NeedsCertificate ? throw WebCall.Refusal(403, NeedsHttps) : Requester.Anonymous);
        }
        string? user = null;
        await Try(call, async session =>
        {
            user = await session.Run(LogIn, call.Cancel) is { } sasl ? await UserOf(sasl) : null;
            return user is not null;
        });
        return user!;
    }

    private async Task<string?> UserOf(SaslCredentials sasl) => sasl.Mechanism == SaslCredentials.BearerName
        ? await node.UserOfToken(Listener, sasl.Secret!)
        : sasl.User;

    private async Task<bool> MayDescribeCluster(WebCall call, bool logsDenial) =>
        await node.MayDescribeCluster(At(call, await UserOf(call)), logsDenial).WaitAsync(call.Cancel);

    private async Task RequireSameRights(WebCall call, ClientSession session)
    {
        if (!settings.HasAuthorizer)
        {
            return;
        }
        var user = await UserOf(session);
        var who = At(call, user);
        List<Requester> asSeen = [.. OwnAddresses.All.Select(host => Requester.Of(user, host))];
        if (await node.FindNarrowingAcl(who, asSeen).WaitAsync(call.Cancel) is not null)
        {
            throw WebCall.Refusal(
                403, $"an ACL gives {who.Principal} fewer rights at {who.Host} than at this "
                + "node, whose address the brokers would see. Use the testbed command, or change that ACL");
        }
    }

    /// <summary>Returns false for wrong credentials. A failure of TLS is a mistake of the node.</summary>
    private bool Refused(string? problem) => Listener.Protocol.UsesSasl() && !IsOfTls(problem)
        ? false
        : throw new CommandException(
            $"the node cannot connect to its own listener {Listener.Name}: {problem}. Check the truststore "
                + "in the node's settings.");

    private static bool IsOfTls(string? problem) =>
        problem?.Contains("certificate", StringComparison.Ordinal) == true;

    private static CommandException Unreachable(NetworkAddress address, CloseReason? reason) => new(
        $"the node cannot reach its advertised address {address}: {ClientErrors.Words(reason)}. If it "
            + "reaches another listener with the same protocol, put that one first in listeners");

    /// <summary>Returns the credentials if they are right. Controllers serve this request too.</summary>
    private async EngineTask<SaslCredentials?> LogIn(ClusterClient client)
    {
        var connection = new BrokerConnection(client.Shard, Address, client.Options.Connections);
        var outcome = await connection.Send<DescribeClusterResponse>(
            new DescribeClusterRequest(), new RequestOptions(WebCall.TimeoutMs));
        var problem = connection.LoginProblem;
        connection.Close();
        return outcome.HasResponse ? client.Options.Connections.Security.Sasl
            : outcome.Reason == CloseReason.Authentication && !Refused(problem) ? null
            : throw Unreachable(Address, outcome.Reason);
    }

    /// <summary>Calls the work with each possible mechanism, until it reports a successful login.</summary>
    private Task Try(WebCall call, Func<ClientSession, Task<bool>> work) => sessions.Open(call, async () =>
    {
        foreach (var sasl in Candidates(call.Http.Request.Headers.Authorization.ToString()))
        {
            if (await InSession(call, sasl, work))
            {
                if (sasl is not null && sessions.Mechanisms.Count < UsersRememberedMax)
                {
                    sessions.Mechanisms[sasl.User] = sasl.Mechanism;
                }
                return;
            }
        }
        if (Listener.OffersOnlyKerberos)
        {
            throw WebCall.Refusal(403, $"HTTP has no Kerberos; let listener {Listener.Name} offer SCRAM too");
        }
        call.Http.Response.Headers.WWWAuthenticate = Challenge;
        throw WebCall.Refusal(401, $"log in with a user and password of listener {Listener.Name}");
    });

    private async Task<bool> InSession(
        WebCall call, SaslCredentials? sasl, Func<ClientSession, Task<bool>> work)
    {
        var security = new ConnectionSecurity { Tls = Tls, Sasl = sasl };
        var bytesMax = Math.Max(WebLimits.FetchBytes, call.IsTransfer ? 0 : WebLimits.ImportBytes);
        if (sasl is null && call.IsShortQuery)
        {
            return await sessions.Spare.Lend(
                () => new(Address, security, bytesMax) { KeepsCallers = true }, work, call.Cancel);
        }
        await using var session = new ClientSession(Address, security, bytesMax);
        return await work(session);
    }

    /// <summary>A token comes as Bearer or, from a browser, as the password of the user `token`.</summary>
    private IEnumerable<SaslCredentials?> Candidates(string authorization)
    {
        if (!Listener.Protocol.UsesSasl())
        {
            return [null];
        }
        if (Parse(authorization) is not var (user, secret))
        {
            return [];
        }
        return Listener.Mechanisms
            .Where(static it => it != SaslCredentials.KerberosName)
            .OrderBy(it => it != sessions.Mechanisms.GetValueOrDefault(user))
            .Select(it => it == SaslCredentials.BearerName
                ? user == "token" ? SaslCredentials.Bearer(() => secret) : null
                : ScramMechanism.Find(it) is { } scram ? SaslCredentials.Scram(scram, user, secret)
                : SaslCredentials.Plain(user, secret))
            .Where(static it => it is not null)
            .OrderBy(static it => it!.Mechanism != SaslCredentials.BearerName);
    }

    private static (string User, string Secret)? Parse(string authorization)
    {
        var bytes = new byte[authorization.Length];
        return authorization.Split(' ', 2, StringSplitOptions.TrimEntries) switch
        {
            [var kind, var token] when kind.Equals("Bearer", StringComparison.OrdinalIgnoreCase) =>
                ("token", token),
            [var kind, var packed] when kind.Equals("Basic", StringComparison.OrdinalIgnoreCase)
                && Convert.TryFromBase64String(packed, bytes, out var count)
                && Encoding.UTF8.GetString(bytes, 0, count).Split(':', 2) is [[_, ..] user, [_, ..] secret] =>
                (user, secret),
            _ => null,
        };
    }
}
