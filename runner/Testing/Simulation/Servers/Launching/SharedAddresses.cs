using System;
using System.Collections.Generic;
using System.Data.Common;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Reads the address of a running server from a URL or a connection string. Options for a client's pool or
/// timeouts do not apply to a bridge. An error never quotes the value, which may hold a password.
/// </summary>
internal sealed class SharedAddresses
{
    private const string NoTls = "demands TLS, which Testbed does not use with a database server";

    private readonly Dictionary<string, string> _parts = [];    // by names in lower case, without blanks
    private readonly string _variable;
    private readonly string _example;

    private SharedAddresses(string variable, string example) => (_variable, _example) = (variable, example);

    public static ServerAddress OfPostgres(string value)
    {
        var parts = new SharedAddresses(PostgresLauncher.Variable, "postgres://user:password@localhost:5432");
        if (!parts.TryReadUrl(value.Trim(), "postgres", "postgresql"))
        {
            parts.ReadNpgsql(value);
        }
        if (parts.Get("sslmode")?.ToLowerInvariant() is not (null or "disable" or "allow" or "prefer"))
        {
            throw parts.Invalid(NoTls);
        }
        var (host, port) = parts.HostAndPort(5432);
        var user = parts.Get("user", "username", "userid", "uid") ?? "postgres";
        return new ServerAddress(
            parts.EndPointOf(host.StartsWith('/') ? Path.Combine(host, $".s.PGSQL.{port}") : host, port),
            user,
            parts.Get("password", "pwd", "psw") ?? "",
            parts.Get("database", "dbname", "db") ?? "postgres",
            IsPrivate: false);
    }

    public static ServerAddress OfRedis(string value)
    {
        var parts = new SharedAddresses(RedisLauncher.Variable, "redis://:password@localhost:6379");
        if (!parts.TryReadUrl(value.Trim(), "redis", "valkey", "rediss", "valkeys"))
        {
            parts.ReadStackExchange(value);
        }
        if (parts.Get("scheme") is "rediss" or "valkeys"
            || parts.Get("ssl")?.ToLowerInvariant() is not (null or "false"))
        {
            throw parts.Invalid(NoTls);
        }
        if (parts.Get("servicename") is not null)
        {
            throw parts.Invalid("names a Sentinel, but Testbed needs the server itself");
        }
        var database = parts.Get("database", "defaultdatabase", "db") ?? "0";
        if (!ushort.TryParse(database, NumberStyles.None, CultureInfo.InvariantCulture, out _))
        {
            throw parts.Invalid("has a database that is not a number");
        }
        var (host, port) = parts.HostAndPort(6379);
        var (user, password) = (parts.Get("user") ?? "", parts.Get("password") ?? "");
        return new ServerAddress(parts.EndPointOf(host, port), user, password, database, IsPrivate: false);
    }

    public static ServerAddress OfMongo(string value)
    {
        var parts = new SharedAddresses(MongoLauncher.Variable, "mongodb://user:password@localhost:27017");
        if (value.Split('?')[0].Split('@')[^1].Contains(','))
        {
            throw parts.Invalid("names several servers, but Testbed needs only the primary");
        }
        if (!parts.TryReadUrl(value.Trim(), "mongodb"))
        {
            throw parts.Invalid("does not start with mongodb://");
        }
        if (parts.Get("tls", "ssl")?.ToLowerInvariant() is not (null or "false"))
        {
            throw parts.Invalid(NoTls);
        }
        if (parts.Get("authmechanism")?.ToUpperInvariant() is not (null or "DEFAULT" or "SCRAM-SHA-256"))
        {
            throw parts.Invalid("has an authMechanism other than SCRAM-SHA-256");
        }
        var (host, port) = parts.HostAndPort(ServerProduct.Mongo.DefaultPort);
        var (user, password) = (parts.Get("user") ?? "", parts.Get("password") ?? "");
        var source = parts.Get("authsource", "database") ?? "admin";
        return new ServerAddress(parts.EndPointOf(host, port), user, password, source, IsPrivate: false);
    }

    private bool TryReadUrl(string value, params string[] schemes)
    {
        if (value.Split("://") is not [var scheme, _, ..] || !scheme.All(char.IsAsciiLetter))
        {
            return false;
        }
        if (!Uri.TryCreate(value, UriKind.Absolute, out var url) || url.Fragment.Length > 0)
        {
            throw Invalid("is not a valid URL; special characters in a password need percent-encoding");
        }
        if (!schemes.Contains(url.Scheme))
        {
            throw Invalid($"does not start with {schemes[0]}://");
        }
        var login = url.UserInfo.Split(':', 2);
        Set("scheme", url.Scheme);
        Set("host", url.Port < 0 ? url.Host : $"{url.Host}:{url.Port}");
        Set("user", Uri.UnescapeDataString(login[0]));
        Set("password", Uri.UnescapeDataString(login.ElementAtOrDefault(1) ?? ""));
        Set("database", Uri.UnescapeDataString(url.AbsolutePath.TrimStart('/')));
        foreach (var option in url.Query.TrimStart('?').Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            var pair = option.Split('=', 2);
            Set(pair[0], Uri.UnescapeDataString(pair[^1]));
        }
        return true;
    }

    private void ReadNpgsql(string value)
    {
        var options = new DbConnectionStringBuilder();
        try
        {
            options.ConnectionString = value;
        }
        catch (ArgumentException)
        {
            throw Invalid("is neither a URL nor a connection string");
        }
        foreach (string name in options.Keys)
        {
            Set(name, (string)options[name]);
        }
    }

    private void ReadStackExchange(string value)
    {
        foreach (var option in value.Split(',', StringSplitOptions.TrimEntries).Where(one => one != ""))
        {
            if (option.Split('=', 2, StringSplitOptions.TrimEntries) is [var name, var text])
            {
                Set(name, text);
            }
            else if (!_parts.TryAdd("host", option.TrimStart('!')))    // "!" marks a Unix socket
            {
                throw Invalid("names several servers, but Testbed needs a single one");
            }
        }
    }

    private (string Host, int Port) HostAndPort(int usualPort)
    {
        var host = Get("host", "server") ?? throw Invalid("names no host");
        var port = Get("port") ?? $"{usualPort}";
        var colon = host.LastIndexOf(':');
        if (colon > 0 && (host[colon - 1] == ']' || host.IndexOf(':') == colon))
        {
            (host, port) = (host[..colon], host[(colon + 1)..]);
        }
        return ushort.TryParse(port, CultureInfo.InvariantCulture, out var number) && number > 0
            ? (host, number)
            : throw Invalid("has a port that is not a number from 1 to 65535");
    }

    private EndPoint EndPointOf(string host, int port)
    {
        if (host.StartsWith('/'))
        {
            return new UnixDomainSocketEndPoint(host);
        }
        if (IPAddress.TryParse(host, out var address))
        {
            return new IPEndPoint(address, port);
        }
        return Uri.CheckHostName(host) == UriHostNameType.Unknown
            ? throw Invalid("does not name a single valid host")
            : new DnsEndPoint(host, port);
    }

    private void Set(string name, string text) => _parts[name.Replace(" ", "").ToLowerInvariant()] = text;

    private string? Get(params string[] names) =>
        names.Select(_parts.GetValueOrDefault).FirstOrDefault(static text => !string.IsNullOrEmpty(text));

    private InvalidOperationException Invalid(string problem) => new(
        $"{_variable} {problem}. Give a value such as {_example}, or remove the variable, so that Testbed "
            + "starts a server of its own.");
}
