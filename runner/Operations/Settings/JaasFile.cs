using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;
using Testbed.Client;
using Testbed.Node.Settings;
using Testbed.Operations.Text;

namespace Testbed.Operations.Settings;

/// <summary>
/// Turns the JAAS file that KAFKA_OPTS names into settings. As in Kafka, a listener's sasl.jaas.config takes
/// precedence over the section NAME.KafkaServer, and that section over KafkaServer.
/// </summary>
internal static class JaasFile
{
    private const string Variable = "KAFKA_OPTS";
    private const string Flag = "-Djava.security.auth.login.config=";
    private const string Quoted = """
        "(\\.|[^"\\])*"|'(\\.|[^'\\])*'
        """;
    private const RegexOptions Options =
        RegexOptions.NonBacktracking | RegexOptions.ExplicitCapture | RegexOptions.Singleline;

    private static readonly Regex Comment = new($@"(?<kept>{Quoted})|//[^\n]*|/\*.*?\*/", Options);
    private static readonly Regex Section =
        new($@"(?<name>[\w.-]+)\s*\{{(?<body>({Quoted}|[^}}""'])*)\}}", Options);
    private static readonly Regex Entry = new($@"(?<module>[\w.]+)({Quoted}|[^;""'])*;", Options);
    private static readonly Regex Escaped = new(@"[\\""']", Options);
    private static readonly Regex Placeholder = new(@"\$\{(?<name>[\w.-]+|/)\}", Options);

    /// <summary>
    /// Returns the settings, with the file's entries for each SASL listener that lacks its own.
    /// </summary>
    public static IReadOnlyList<KeyValuePair<string, string>> AddTo(
        IReadOnlyList<KeyValuePair<string, string>> given, IReadOnlyDictionary<string, string> environment)
    {
        var settings = given.ToDictionary(StringComparer.Ordinal);
        if (Listeners(settings, SecurityProtocols.UsesTls).Any())
        {
            RefuseTlsFlags(environment.GetValueOrDefault(Variable), settings);
        }
        var listeners = Listeners(settings, SecurityProtocols.UsesSasl).ToList();
        if (listeners.Count == 0 || Sections(environment.GetValueOrDefault(Variable)) is not { } sections)
        {
            ApplyKerberosFlags(environment.GetValueOrDefault(Variable), settings);
            return given;
        }
        var added =
            from listener in listeners
            let section =
                sections.FirstOrDefault(one => one.Groups["name"].Value == $"{listener}.KafkaServer")
                ?? sections.FirstOrDefault(static one => one.Groups["name"].Value == "KafkaServer")
            from Match entry in Entry.Matches(section?.Groups["body"].Value ?? "")
            from mechanism in MechanismsOf(entry.Groups["module"].Value)
            let name = $"{ListenerSecurity.Prefix}{listener}.{mechanism}.{ListenerSecurity.Jaas}"
            where settings.TryAdd(name, entry.Value)
            select KeyValuePair.Create(name, Expand(entry.Value, environment.GetValueOrDefault(Variable)));
        KeyValuePair<string, string>[] all = [.. given, .. added];
        ApplyKerberosFlags(environment.GetValueOrDefault(Variable), settings);
        return all;
    }

    /// <summary>Gives a SASL client without sasl.jaas.config the entry of the section KafkaClient.</summary>
    public static void AddToClient(Dictionary<string, string> settings)
    {
        if (SecurityProtocols.Parse(
            settings.GetValueOrDefault("security.protocol", "").Trim())?.UsesSasl() == true
            && !settings.ContainsKey(ListenerSecurity.Jaas)
            && Sections(Environment.GetEnvironmentVariable(Variable))
                ?.FirstOrDefault(static one => one.Groups["name"].Value == "KafkaClient") is { } section)
        {
            settings[ListenerSecurity.Jaas] =
                Expand(section.Groups["body"].Value, Environment.GetEnvironmentVariable(Variable));
        }
        ApplyKerberosFlags(Environment.GetEnvironmentVariable(Variable), settings);
    }

    /// <summary>Java replaces ${NAME} in a JAAS file with that system property.</summary>
    private static string Expand(string entry, string? javaFlags) => Placeholder.Replace(
        entry, found => Escaped.Replace(Property(found.Groups["name"].Value, javaFlags), @"\$0"));

    private static string Property(string name, string? javaFlags)
    {
        return FlagValue(name, javaFlags) ?? name switch
        {
            "/" or "file.separator" => $"{Path.DirectorySeparatorChar}",
            "user.home" => Environment.GetFolderPath(Environment.SpecialFolder.UserProfile),
            "user.name" => Environment.UserName,
            "user.dir" => Environment.CurrentDirectory,
            _ => throw new CommandException(
                $"the JAAS file has ${{{name}}}; add -D{name}=VALUE to {Variable}"),
        };
    }

    private static void ApplyKerberosFlags(string? javaFlags, Dictionary<string, string> settings)
    {
        if (settings.Values.Any(static it => JaasEntry.Parse(it) is { IsOfKerberos: true }))
        {
            KerberosFlags.Apply(name => FlagValue(name, javaFlags));
        }
    }

    private static string? FlagValue(string name, string? javaFlags) => Words(javaFlags)
        .LastOrDefault(it => it.StartsWith($"-D{name}=", StringComparison.Ordinal))?.Split('=', 2)[1];

    private static MatchCollection? Sections(string? javaFlags) =>
        Words(javaFlags)
            .LastOrDefault(static one => one.StartsWith(Flag, StringComparison.Ordinal)) is { } flag
            ? Section.Matches(Comment.Replace(Read(flag[Flag.Length..]), "${kept} "))
            : null;

    private static string[] Words(string? javaFlags) => javaFlags?.Split(' ', '\t', '\r', '\n') ?? [];

    /// <summary>These flags make Java reject peers that the node would admit.</summary>
    private static void RefuseTlsFlags(string? javaFlags, Dictionary<string, string> settings)
    {
        var hasTruststore = settings.Keys.Select(ListenerPrefix.Remove)
            .Any(static it => it is "ssl.truststore.location" or "ssl.truststore.certificates");
        foreach (var flag in Words(javaFlags))
        {
            var fix = flag.Split('=', 2) switch
            {
                ["-Dcom.sun.net.ssl.checkRevocation", "true"] => "deny revoked users with ACLs",
                ["-Djavax.net.ssl.trustStore", _] when !hasTruststore => "set ssl.truststore.location",
                ["-Djdk.tls.server.cipherSuites", _] => "set ssl.cipher.suites",
                _ => null,
            };
            if (fix is not null)
            {
                throw new CommandException(
                    $"{Variable} has {flag}, which Testbed would not apply; take it out, and {fix}");
            }
        }
    }

    private static IEnumerable<string> Listeners(
        Dictionary<string, string> settings, Func<SecurityProtocol, bool> isWanted)
    {
        string[] List(string name) =>
            SettingValues.Split(
                settings.GetValueOrDefault(name) ?? BrokerSettingTable.NothingGiven.Text(name));
        var used = List("listeners").Concat(List("controller.listener.names"))
            .Select(static one => one.Split(':')[0].ToLowerInvariant());
        return List("listener.security.protocol.map")
            .Select(static one => one.Split(':'))
            .Where(one => SecurityProtocols.Parse(one[^1]) is { } protocol && isWanted(protocol))
            .Select(static one => one[0].ToLowerInvariant())
            .Intersect(used);
    }

    private static string[] MechanismsOf(string module) => module.Split('.')[^1] switch
    {
        "PlainLoginModule" => ["plain"],
        "ScramLoginModule" => ["scram-sha-256", "scram-sha-512"],
        "OAuthBearerLoginModule" => ["oauthbearer"],
        JaasEntry.KerberosModule => ["gssapi"],
        _ => [],
    };

    private static string Read(string path)
    {
        try
        {
            var text = WholeInput.ReadText(path);
            return UndecodedText.InCode(text) is { } mistake ? throw new IOException(mistake) : text;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException
            or ArgumentException)
        {
            throw new CommandException(
                $"KAFKA_OPTS names the JAAS file {path}, which cannot be read: {error.Message}");
        }
    }
}
