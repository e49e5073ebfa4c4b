using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using Testbed.Client;
using Testbed.Node.Settings;

namespace Testbed.Net;

/// <summary>
/// Checks the signature, lifetime, issuer and audience of bearer tokens against the key set (JWKS) of an
/// OAuth provider (KIP-768). A token with an unknown key is rejected, and makes the key set load again.
/// </summary>
internal sealed class TokenChecker : IDisposable
{
    private const string KeysSetting = "sasl.oauthbearer.jwks.endpoint.url";

    private readonly JsonWebTokenHandler _handler = new();
    private readonly TokenValidationParameters _rules;
    private readonly Refreshed<IList<SecurityKey>>? _keys;    // null if unsigned tokens are accepted
    private readonly string _subjectClaim;

    /// <param name="settings">The listener's settings for OAUTHBEARER.</param>
    /// <param name="jaas">May ask for Kafka's unsigned tokens, or have TLS options for the provider.</param>
    /// <param name="onFailure">Called when the key set cannot be loaded again.</param>
    public TokenChecker(SecuritySource settings, JaasEntry? jaas, Action<string> onFailure)
    {
        if (settings[KeysSetting] is not null)
        {
            _keys = new Refreshed<IList<SecurityKey>>(() => LoadKeys(settings, jaas), onFailure);
        }
        else if (jaas?.Option(JaasEntry.UnsecuredUser) is null)
        {
            throw new SecuritySettingException(
                $"OAUTHBEARER needs the provider's keys; set {KeysSetting} to an https: or file: URL");
        }
        var issuer = settings["sasl.oauthbearer.expected.issuer"];
        var audiences = settings.List("sasl.oauthbearer.expected.audience");
        var skewSeconds = Math.Max(0, Number(settings, "sasl.oauthbearer.clock.skew.seconds"));
        _subjectClaim = settings["sasl.oauthbearer.sub.claim.name"] ?? "sub";
        _rules = new TokenValidationParameters
        {
            RequireSignedTokens = _keys is not null,
            IssuerSigningKeyResolver = (_, _, _, _) => _keys?.Value ?? [],
            ValidateIssuer = issuer is not null,
            ValidIssuer = issuer,
            // As in Kafka, a token for some audience is rejected unless that audience is expected.
            AudienceValidator = (named, _, _) =>
                audiences.Length == 0 ? !named.Any() : named.Any(audiences.Contains),
            ClockSkew = TimeSpan.FromSeconds(skewSeconds),
        };
    }

    public TokenVerdict Check(string token)
    {
        // The task has completed, because the keys are in memory.
        var result = _handler.ValidateTokenAsync(token, _rules).GetAwaiter().GetResult();
        if (result is { IsValid: true, SecurityToken: JsonWebToken valid })
        {
            var expiresMs = new DateTimeOffset(valid.ValidTo, TimeSpan.Zero).ToUnixTimeMilliseconds();
            if (valid.ValidTo <= DateTime.UtcNow)
            {
                // The clock skew does not apply, as in Kafka, because the session would end at once.
                return TokenVerdict.Rejected("the token has expired");
            }
            var hasUser = valid.TryGetPayloadValue(_subjectClaim, out string user);
            return hasUser && !string.IsNullOrWhiteSpace(user)
                ? new TokenVerdict(user, expiresMs, null)
                : TokenVerdict.Rejected(
                    $"the token has no claim {_subjectClaim}; check sasl.oauthbearer.sub.claim.name");
        }
        if (result.Exception is SecurityTokenInvalidSignatureException)
        {
            _keys?.RefreshSoon();
        }
        return TokenVerdict.Rejected(result.Exception switch
        {
            SecurityTokenExpiredException or SecurityTokenNotYetValidException
                or SecurityTokenNoExpirationException or SecurityTokenInvalidLifetimeException =>
                "the token has expired, is not valid yet or has no expiry",
            SecurityTokenInvalidAudienceException =>
                "the token's audience is not in sasl.oauthbearer.expected.audience",
            SecurityTokenInvalidIssuerException =>
                "the token's issuer is not sasl.oauthbearer.expected.issuer",
            SecurityTokenInvalidSignatureException => $"the token is not signed by a key of {KeysSetting}",
            _ => "the token is not a valid JWT",
        });
    }

    public void Dispose() => _keys?.Dispose();

    private static long Number(SecuritySource settings, string setting) =>
        long.Parse(settings[setting]!, CultureInfo.InvariantCulture);

    private static (IList<SecurityKey>, long) LoadKeys(SecuritySource settings, JaasEntry? jaas)
    {
        var json = Encoding.UTF8.GetString(settings.Url(KeysSetting, jaas)).TrimStart('\uFEFF');
        IList<SecurityKey> keys;
        try
        {
            keys = new JsonWebKeySet(json).GetSigningKeys();
        }
        catch (ArgumentException)
        {
            keys = [];
        }
        return keys.Count > 0
            ? (keys, Number(settings, "sasl.oauthbearer.jwks.endpoint.refresh.ms"))
            : throw new SecuritySettingException(
                $"{KeysSetting} does not name a JSON key set with RSA or EC keys");
    }
}
