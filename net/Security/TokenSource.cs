using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Net.Http;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.IdentityModel.Tokens;
using Testbed.Client;

namespace Testbed.Net;

/// <summary>
/// Gets the bearer token with which a client or a node logs in: from a file, or from an OAuth provider by the
/// grant client_credentials (KIP-768). It gets a new one well before the token expires.
/// </summary>
internal static class TokenSource
{
    private const string Endpoint = "sasl.oauthbearer.token.endpoint.url";
    private const string Credentials = "sasl.oauthbearer.client.credentials.client.";
    private const long FileRereadMs = 5_000;
    private const long UnsignedSeconds = 3_600;

    public static Refreshed<string> Open(SecuritySource settings, JaasEntry? jaas, Action<string> onFailure)
    {
        settings.RefusePlugins("sasl.oauthbearer.jwt.validator.class");
        foreach (var (name, value) in jaas?.Extensions ?? [])
        {
            if (name is "" or "auth" || !name.All(char.IsAsciiLetter)
                || value == "" || value.Any(char.IsControl))
            {
                throw new SecuritySettingException(
                    $"sasl.jaas.config has the extension '{name}'; give it a value, and a name of "
                        + "letters other than auth");
            }
        }
        return new Refreshed<string>(Load, onFailure);

        (string, long) Load() => settings[Endpoint] switch
        {
            null => Unsigned(jaas),
            var url when url.StartsWith("file:", StringComparison.OrdinalIgnoreCase) =>
                (Encoding.UTF8.GetString(settings.Url(Endpoint, jaas)).TrimStart('\uFEFF').Trim(),
                    FileRereadMs),
            _ => Request(settings, jaas),
        };
    }

    private static (string, long) Unsigned(JaasEntry? jaas)
    {
        if (jaas?.UnsignedUser is null)
        {
            throw new SecuritySettingException(
                $"OAUTHBEARER needs {Endpoint}: the provider's https: URL, or the file: URL of a token");
        }
        var claims = new JsonObject();
        foreach (var (name, value) in jaas.WithPrefix("unsecuredLoginStringClaim_"))
        {
            claims[name] = value;
        }
        foreach (var (name, value) in jaas.WithPrefix("unsecuredLoginNumberClaim_"))
        {
            claims[name] = decimal.TryParse(
                value, NumberStyles.Float, CultureInfo.InvariantCulture, out var it)
                ? it
                : throw new SecuritySettingException($"unsecuredLoginNumberClaim_{name} must be a number");
        }
        foreach (var (name, value) in jaas.WithPrefix("unsecuredLoginListClaim_"))
        {
            var items = value is [var separator, _, ..] ? value[1..].Split(separator) : [];
            claims[name] = new JsonArray([.. items.Select(static it => (JsonNode)it)]);
        }
        var seconds = new SecuritySource(name => jaas.Option(name) ?? $"{UnsignedSeconds}")
            .Number("unsecuredLoginLifetimeSeconds");
        var now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        (claims["iat"], claims["exp"]) = (now, now + Math.Min(seconds, int.MaxValue));
        var header = Base64UrlEncoder.Encode("""{"alg":"none"}""");
        return ($"{header}.{Base64UrlEncoder.Encode(claims.ToJsonString())}.",
            Math.Clamp(seconds, 0, UnsignedSeconds) * 1000 / 2);
    }

    private static (string, long) Request(SecuritySource settings, JaasEntry? jaas)
    {
        var id = settings[Credentials + "id"] ?? jaas?.Option("clientId");
        var secret = settings[Credentials + "secret"] ?? jaas?.Option("clientSecret");
        if (id is null || secret is null)
        {
            throw new SecuritySettingException($"{Endpoint} needs {Credentials}id and {Credentials}secret");
        }
        List<KeyValuePair<string, string>> form = [new("grant_type", "client_credentials")];
        if ((settings["sasl.oauthbearer.scope"] ?? jaas?.Option("scope")) is { } scope)
        {
            form.Add(new("scope", scope));
        }
        var basic = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{id}:{secret}"));
        return Parse(settings.Url(Endpoint, jaas, request =>
        {
            (request.Method, request.Content) = (HttpMethod.Post, new FormUrlEncodedContent(form));
            request.Headers.Authorization = new AuthenticationHeaderValue("Basic", basic);
        }));
    }

    private static (string, long) Parse(byte[] response)
    {
        try
        {
            using var json = JsonDocument.Parse(response);
            var token = json.RootElement.GetProperty("access_token").GetString();
            var expiresMs = BearerToken.Parse(token ?? "")?.TimeMs("exp") ?? throw new JsonException();
            return (token!, (expiresMs - DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()) / 2);
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException
            or InvalidOperationException)
        {
            throw new SecuritySettingException(
                $"the response of {Endpoint} has no access_token that is a JWT with an expiry")
            {
                IsTemporary = true,
            };
        }
    }
}
