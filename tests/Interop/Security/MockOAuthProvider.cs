using System;
using System.Buffers.Text;
using System.Linq;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Threading.Tasks;

namespace Testbed.Tests.Interop;

/// <summary>
/// An OAuth provider on loopback. It serves its key set, and issues tokens by the grant client_credentials.
/// The client id becomes the token's subject. The id <see cref="Late"/> gets a token that has expired.
/// </summary>
internal sealed class MockOAuthProvider : IAsyncDisposable
{
    public const string Audience = "kafka";
    public const string Issuer = "https://issuer.example";
    public const string Late = "late";

    /// <summary>The token of this user has expired, but by less than the allowed clock skew.</summary>
    public const string JustLate = "just-late";

    /// <summary>The start of every token, which no log may contain.</summary>
    public const string TokenStart = "eyJhbGci";

    private readonly HttpListener _listener = new();
    private readonly string _url;
    private readonly Task _serving;
    private RSA _key = RSA.Create(2048);
    private string _keyId = "first";

    public MockOAuthProvider(string address)
    {
        _url = $"http://{address}/";
        _listener.Prefixes.Add(_url);
        _listener.Start();
        _serving = Task.Run(Serve);
    }

    public string KeysUrl => _url + "keys";

    public string TokenUrl => _url + "token";

    /// <summary>Returns a token. With <paramref name="key"/>, another key than the own signs it.</summary>
    public string Token(string user, string audience = Audience, string issuer = Issuer, RSA? key = null)
    {
        var now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        var exp = user == Late ? now - 600 : user == JustLate ? now - 2 : now + 3600;
        var claims = new { sub = user, aud = audience, iss = issuer, iat = now - 1200, exp };
        var text = $"{Encode(new { alg = "RS256", kid = _keyId })}.{Encode(claims)}";
        var signature = (key ?? _key).SignData(
            Encoding.ASCII.GetBytes(text), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        return $"{text}.{Base64Url.EncodeToString(signature)}";
    }

    /// <summary>Returns a token with valid claims and no signature.</summary>
    public string UnsignedToken(string user) =>
        $"{Encode(new { alg = "none" })}.{Token(user).Split('.')[1]}.";

    public void ReplaceKey() => (_key, _keyId) = (RSA.Create(2048), "second");

    public async ValueTask DisposeAsync()
    {
        _listener.Close();
        await _serving;
        _key.Dispose();
    }

    private static string Encode(object json) =>
        Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(json));

    private async Task Serve()
    {
        while (_listener.IsListening)
        {
            try
            {
                var call = await _listener.GetContextAsync();
                var body = call.Request.RawUrl == "/keys" ? Keys() : Grant(call.Request);
                call.Response.StatusCode = body is null ? 401 : 200;
                call.Response.ContentType = "application/json";
                call.Response.Close(JsonSerializer.SerializeToUtf8Bytes(body), willBlock: true);
            }
            catch (Exception error) when (error is HttpListenerException or InvalidOperationException)
            {
                // The provider is stopping, or a client has left early.
            }
        }
    }

    private object Keys()
    {
        var key = _key.ExportParameters(includePrivateParameters: false);
        var (n, e) = (Base64Url.EncodeToString(key.Modulus), Base64Url.EncodeToString(key.Exponent));
        return new { keys = new[] { new { kty = "RSA", kid = _keyId, use = "sig", n, e } } };
    }

    private object? Grant(HttpListenerRequest request)
    {
        var basic = Convert.FromBase64String(request.Headers["Authorization"]?.Split(' ').Last() ?? "");
        return Encoding.UTF8.GetString(basic).Split(':') is [var id, var secret]
            && secret == Login.PasswordOf(id)
                ? new { access_token = Token(id), token_type = "Bearer", expires_in = 3600 }
                : null;
    }
}
