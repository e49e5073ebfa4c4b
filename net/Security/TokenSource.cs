using System;
using System.Collections.Generic;
using System.Net.Http;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Microsoft.IdentityModel.JsonWebTokens;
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
    private const long DefaultValidMs = 60_000;

    public static Refreshed<string> Open(SecuritySource settings, JaasEntry? jaas, Action<string> onFailure)
    {
        return new Refreshed<string>(Load, onFailure);

        (string, long) Load() => settings[Endpoint] switch
        {
            null => (Unsigned(jaas), DefaultValidMs),
            var url when url.StartsWith("file:", StringComparison.OrdinalIgnoreCase) =>
                (Encoding.UTF8.GetString(settings.Url(Endpoint, jaas)).TrimStart('\uFEFF').Trim(),
                    FileRereadMs),
            _ => Request(settings, jaas),
        };
    }

    private static string Unsigned(JaasEntry? jaas)
    {
        var user = jaas?.Option(JaasEntry.UnsecuredUser) ?? throw new SecuritySettingException(
            $"OAUTHBEARER needs {Endpoint}: the provider's https: URL, or the file: URL of a token");
        var claims = new Dictionary<string, object>(StringComparer.Ordinal) { ["sub"] = user };
        return new JsonWebTokenHandler().CreateToken(new SecurityTokenDescriptor { Claims = claims });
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
            var token = json.RootElement.GetProperty("access_token").GetString()!;
            return (token, (long)((new JsonWebToken(token).ValidTo - DateTime.UtcNow).TotalMilliseconds / 2));
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException
            or InvalidOperationException or ArgumentException or SecurityTokenException)
        {
            throw new SecuritySettingException(
                $"the response of {Endpoint} has no access_token that is a JWT");
        }
    }
}
