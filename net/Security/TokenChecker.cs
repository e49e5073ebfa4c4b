using System;
using System.Linq;
using System.Text;
using System.Text.Json;
using Testbed.Client;
using Testbed.Node.Settings;

namespace Testbed.Net;

/// <summary>
/// Checks the signature, lifetime, issuer and audience of bearer tokens against the key set (JWKS) of an
/// OAuth provider (KIP-768). A token with an unknown key is rejected, and makes the key set load again.
/// </summary>
internal sealed class TokenChecker : IDisposable
{
    private const string KeysSetting = ListenerSecurity.KeySet;
    private const string SkewOption = "unsecuredValidatorAllowableClockSkewMs";

    private readonly Refreshed<SigningKeys>? _keys;    // null if unsigned tokens are accepted
    private readonly string? _issuer;
    private readonly string[] _audiences;
    private readonly bool _allowsAnyAudience;
    private readonly string[] _scopes;
    private readonly string _subjectClaim;
    private readonly string _scopeClaim;
    private readonly long _skewMs;

    /// <param name="settings">The listener's settings for OAUTHBEARER.</param>
    /// <param name="jaas">May ask for Kafka's unsigned tokens, or have TLS options for the provider.</param>
    /// <param name="onFailure">Called when the key set cannot be loaded again.</param>
    public TokenChecker(SecuritySource settings, JaasEntry? jaas, Action<string> onFailure)
    {
        var options = new SecuritySource(name => jaas?.Option(name));
        _issuer = settings["sasl.oauthbearer.expected.issuer"];
        _audiences = settings.List("sasl.oauthbearer.expected.audience");
        _allowsAnyAudience =
            bool.TryParse(settings["sasl.oauthbearer.allow.unverified.audience"], out var allows) && allows;
        _scopes = Words(options["unsecuredValidatorRequiredScope"]);
        _scopeClaim = options["unsecuredValidatorScopeClaimName"] ?? "scope";
        _subjectClaim = options["unsecuredValidatorPrincipalClaimName"]
            ?? settings["sasl.oauthbearer.sub.claim.name"] ?? "sub";
        _skewMs = Math.Max(0, options[SkewOption] is null
            ? settings.Number("sasl.oauthbearer.clock.skew.seconds") * 1000
            : options.Number(SkewOption));
        if (settings[KeysSetting] is not null)
        {
            _keys = new Refreshed<SigningKeys>(() => LoadKeys(settings, jaas), onFailure);
        }
        else if (jaas?.UnsignedUser is null)
        {
            throw new SecuritySettingException(
                $"OAUTHBEARER needs the provider's keys; set {KeysSetting} to an https: or file: URL. To "
                    + $"accept unsigned tokens in development, add {JaasEntry.UnsecuredUser}=\"admin\" to "
                    + "the listener's sasl.jaas.config");
        }
    }

    public TokenVerdict Check(string text)
    {
        if (BearerToken.Parse(text) is not { } token)
        {
            return TokenVerdict.Rejected("the token is not a valid JWT");
        }
        if ((SignatureProblem(token) ?? TimeProblem(token) ?? AddressProblem(token)) is { } problem)
        {
            return TokenVerdict.Rejected(problem);
        }
        if (_scopes.Except(token.Texts(_scopeClaim).SelectMany(Words)).FirstOrDefault() is { } scope)
        {
            return TokenVerdict.Rejected($"the token lacks {scope} of unsecuredValidatorRequiredScope")
                with { LacksScope = true };
        }
        var subject = token.Claims[_subjectClaim];
        var user = subject?.GetValueKind() == JsonValueKind.Number ? $"{subject}" : BearerToken.Text(subject);

        // Java trims only these characters. Trimming more would give two subjects the same user.
        return user?.Trim(' ', '\t', '\r', '\n') is [_, ..] trimmed
            ? new TokenVerdict(trimmed, token.TimeMs("exp")!.Value, null)
            : TokenVerdict.Rejected(
                $"the token has no claim {_subjectClaim}; check sasl.oauthbearer.sub.claim.name");
    }

    public void Dispose() => _keys?.Dispose();

    private string? SignatureProblem(BearerToken token)
    {
        if (token.Header["crit"] is not null)
        {
            return "the token's header crit demands an unknown extension";    // RFC 7515, section 4.1.11
        }
        if (_keys is null)
        {
            return token is { Algorithm: "none", Signature: [] }
                ? null
                : $"the token is signed, but {KeysSetting} is not set";
        }
        if (_keys.Value.HaveSigned(token))
        {
            return null;
        }
        _keys.RefreshSoon();
        return $"the token is not signed by a key of {KeysSetting}; only {SigningKeys.Kinds} count";
    }

    /// <summary>The clock skew does not extend the expiry, because the session would end at once.</summary>
    private string? TimeProblem(BearerToken token)
    {
        var nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        return token.TimeMs("exp") is not { } expiresMs || IsMalformed("nbf") || IsMalformed("iat")
                ? "the token has no expiry, or one of its times is not a number"
            : expiresMs <= nowMs ? "the token has expired"
            : IsAhead("nbf") || (_keys is null && IsAhead("iat")) ? "the token is not valid yet"
            : null;

        bool IsMalformed(string claim) => token.Claims[claim] is not null && token.TimeMs(claim) is null;

        bool IsAhead(string claim) =>
            token.TimeMs(claim) - nowMs > _skewMs || token.TimeMs(claim) > token.TimeMs("exp");
    }

    /// <summary>As in Kafka, a signed token for some audience needs that audience to be expected.</summary>
    private string? AddressProblem(BearerToken token) =>
        (_audiences.Length > 0 || (_keys is not null && !_allowsAnyAudience && token.Texts("aud").Length > 0))
            && !token.Texts("aud").Intersect(_audiences).Any()
            ? "the token's audience is not in sasl.oauthbearer.expected.audience"
        : _issuer is not null && BearerToken.Text(token.Claims["iss"]) != _issuer
            ? "the token's issuer is not sasl.oauthbearer.expected.issuer"
        : null;

    private static string[] Words(string? text) =>
        text?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [];

    private static (SigningKeys, long) LoadKeys(SecuritySource settings, JaasEntry? jaas)
    {
        var json = Encoding.UTF8.GetString(settings.Url(KeysSetting, jaas)).TrimStart('\uFEFF');
        var keys = SigningKeys.Parse(json) ?? throw new SecuritySettingException(
            $"{KeysSetting} does not name a JSON key set with {SigningKeys.Kinds} for signatures")
        {
            IsTemporary = true,
        };
        return (keys, settings.Number("sasl.oauthbearer.jwks.endpoint.refresh.ms"));
    }
}
