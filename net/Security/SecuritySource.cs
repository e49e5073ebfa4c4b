using System;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Net.Http;
using System.Threading;
using Testbed.Client;
using Testbed.Node.Settings;

namespace Testbed.Net;

/// <summary>
/// Reads the security settings of a listener or a client, and the files and URLs that they name.
/// </summary>
/// <param name="find">Returns a setting's value or default; null if it has neither.</param>
internal sealed class SecuritySource(Func<string, string?> find)
{
    private static readonly TimeSpan HttpTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Returns null for a missing or empty value.</summary>
    public string? this[string setting] => find(setting)?.Trim() is { Length: > 0 } value ? value : null;

    /// <summary>Reads the given values, and Kafka's default for any other setting.</summary>
    public static SecuritySource WithDefaults(Func<string, string?> given) => new(name => given(name)
        ?? (BrokerSettingTable.Table.TryGet(name, out var definition) ? definition.Default : null));

    public string[] List(string setting) => SettingValues.Split(this[setting]);

    public long Number(string setting) =>
        long.TryParse(this[setting], CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new SecuritySettingException($"{setting}={this[setting]}: give a whole number");

    public double Share(string setting) =>
        double.TryParse(this[setting], CultureInfo.InvariantCulture, out var share) && share is >= 0 and <= 1
            ? share
            : throw new SecuritySettingException($"{setting}={this[setting]}: give a number from 0 to 1");

    /// <summary>Throws if one of the settings asks for checks by Java code.</summary>
    public void RefusePlugins(params ReadOnlySpan<string> settings)
    {
        foreach (var setting in settings)
        {
            if (ProtectiveSettings.Problem(setting, this[setting] ?? "") is { } problem)
            {
                throw new SecuritySettingException(problem);
            }
        }
    }

    /// <summary>Reads the file that a setting names; null if the setting is missing.</summary>
    public byte[]? File(string setting) => this[setting] is { } path ? ReadFile(setting, path) : null;

    /// <summary>Reads a file: or http(s): URL.</summary>
    /// <param name="setting">The setting that has the URL.</param>
    /// <param name="jaas">Its ssl.* options apply to an https: URL, as in Kafka.</param>
    /// <param name="prepare">May turn the GET into a POST.</param>
    public byte[] Url(string setting, JaasEntry? jaas, Action<HttpRequestMessage>? prepare = null)
    {
        var text = this[setting]!;
        if (text.StartsWith("file:", StringComparison.OrdinalIgnoreCase))
        {
            return ReadFile(setting, Uri.UnescapeDataString(text["file:".Length..]), isOfProvider: true);
        }
        if (!Uri.TryCreate(text, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
        {
            throw new SecuritySettingException($"{setting} must start with https://, http:// or file:");
        }
        var peer = new TlsPeer();
        using var handler = new SocketsHttpHandler();
        if (jaas?.Options.Any(static one => one.Key.StartsWith("ssl.", StringComparison.Ordinal)) == true)
        {
            handler.SslOptions =
                new TlsSettings(WithDefaults(jaas.Option), isServer: false).ForClient(url.IdnHost, peer);
        }
        using var http = new HttpClient(handler)
        {
            Timeout = HttpTimeout,
            MaxResponseContentBufferSize = NetLimits.SecurityFileMaxBytes,
        };
        try
        {
            var retries =
                setting == ListenerSecurity.KeySet ? "sasl.oauthbearer.jwks.endpoint" : "sasl.login";
            return Retrying(retries, () =>
            {
                using var request = new HttpRequestMessage(HttpMethod.Get, url);
                prepare?.Invoke(request);
                using var response = http.Send(request);
                return ReadAll(response.EnsureSuccessStatusCode().Content.ReadAsStream());
            });
        }
        catch (Exception error) when (
            error is HttpRequestException or OperationCanceledException or IOException)
        {
            // The URL's user and query may contain a secret.
            var shown = $"{url.Scheme}://{url.Authority}{url.AbsolutePath}";
            var cause =
                error is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }
                ? $"{(peer.Problem ?? error.GetBaseException().Message).TrimEnd('.')}. To trust a private "
                    + $"authority, add the option {KeyStores.TruststoreFile}=\"FILE\" to sasl.jaas.config"
                : error.Message;
            throw new SecuritySettingException($"{setting}: {shown} cannot be read: {cause}")
            {
                IsTemporary = true,
            };
        }
    }

    /// <summary>Doubles the pause after each outage, until retry.backoff.max.ms is over.</summary>
    private byte[] Retrying(string prefix, Func<byte[]> request)
    {
        var (since, limitMs) = (Stopwatch.StartNew(), Number($"{prefix}.retry.backoff.max.ms"));
        for (var pauseMs = Math.Max(1, Number($"{prefix}.retry.backoff.ms")); ; pauseMs *= 2)
        {
            try
            {
                return request();
            }
            catch (HttpRequestException error) when (
                IsOutage(error) && pauseMs < Math.Clamp(limitMs, 0, int.MaxValue) - since.ElapsedMilliseconds)
            {
                Thread.Sleep((int)pauseMs);
            }
        }
    }

    private static bool IsOutage(HttpRequestException error) =>
        (int?)error.StatusCode is 408 or 429 or >= 500
        || error.HttpRequestError is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError
            or HttpRequestError.ResponseEnded;

    private static byte[] ReadFile(string setting, string path, bool isOfProvider = false)
    {
        try
        {
            using var file = System.IO.File.OpenRead(path);
            return ReadAll(file);
        }
        catch (Exception error) when (
            error is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            throw new SecuritySettingException($"{setting}={path} cannot be read: {error.Message}")
            {
                IsTemporary = isOfProvider,
            };
        }
    }

    private static byte[] ReadAll(Stream stream)
    {
        var bytes = stream.Length <= NetLimits.SecurityFileMaxBytes
            ? new byte[stream.Length]
            : throw new IOException($"it has more than {NetLimits.SecurityFileMaxBytes} bytes");
        stream.ReadExactly(bytes);
        return bytes;
    }
}
