using System;
using System.Linq;

namespace Testbed.Testing.Simulation.Http;

/// <summary>A host name in lower case, and a port. A null port stands for all ports.</summary>
internal readonly record struct HttpAddress(string Host, int? Port)
{
    private const string Local = "localhost";

    public bool IsLocal => Host == Local;

    public static HttpAddress Of(Uri uri) =>
        new(uri.IsLoopback || uri.Host is "0.0.0.0" or "[::]" ? Local : uri.IdnHost, uri.Port);

    /// <summary>Replaces the characters of a service's name that a host name cannot have.</summary>
    public static HttpAddress OfName(string name) => new(
        string.Concat(name.ToLowerInvariant().Select(
            static one => char.IsAsciiLetterOrDigit(one) || one is '.' or '_' ? one : '-')),
        null);

    /// <summary>Reads an address that a test has given.</summary>
    public static HttpAddress Parse(string address)
    {
        ArgumentNullException.ThrowIfNull(address);

        // A scheme without a default port shows whether the address names a port.
        if (!Uri.TryCreate($"any://{address.Split("://", 2)[^1]}", UriKind.Absolute, out var uri)
            || uri is not { Host.Length: > 0, PathAndQuery: "/" })
        {
            throw new ArgumentException(
                $"'{address}' is no address. Give a host with an optional scheme and port, but no path, "
                    + "such as \"payments\", \"localhost:5001\" or \"https://api.example.test\".",
                nameof(address));
        }
        return Of(uri) with { Port = uri.Port < 0 ? null : uri.Port };
    }

    /// <summary>Reads a URL of ASP.NET Core, such as "http://*:8080"; null if it has no host.</summary>
    public static HttpAddress? OfListener(string url)
    {
        url = url.Replace("://*", $"://{Local}", StringComparison.Ordinal)
            .Replace("://+", $"://{Local}", StringComparison.Ordinal);
        return Uri.TryCreate(url, UriKind.Absolute, out var uri) ? Of(uri) : null;
    }

    public override string ToString() => Port is null ? Host : $"{Host}:{Port}";
}
