using System;
using System.Collections.Generic;
using System.IO;
using System.IO.Compression;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;
using Testbed.Foundation;
using Xunit;

namespace Testbed.Tests.Shared;

/// <summary>Draws secrets in the forms in which people write them, and finds them again in outputs.</summary>
internal sealed partial class MadeUpSecrets(ulong seed)
{
    private const string Letters = "ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";
    private const string InUrl = "-_.~!*";
    private const string InQuotes = "-_!#$%&()*+,./:<=>?@[]^{|}~ ä€";
    private const string InSetting = "-_!#%&*+./:?@^|~ä";
    private const string Any = InQuotes + "\"'\\;`";

    /// <summary>Eight of these never occur by chance, and survive each kind of quoting.</summary>
    private const int PartLength = 8;

    private readonly Prng _chance = new(seed);
    private readonly List<string> _parts = [];

    /// <summary>The values that are drawn, for a program that prints them without their names.</summary>
    public List<string> Values { get; } = [];

    public Dictionary<string, string> Variables() => new()
    {
        ["DB_PASSWORD"] = Next(Any),
        ["DB_PASS"] = Next(Any),
        ["stripe.apiKey"] = Next(Any),
        ["API_TOKEN"] = Next("{"),
        ["SCHEMA_REGISTRY_BASIC_AUTH_USER_INFO"] = $"app:{Next(InQuotes)}",
        ["DATABASE_URL"] = $"postgres://app:{Next(InUrl)}@db.test:5432/shop",
        ["BROKER"] = $"amqp://app:{Next("/#?")}@queue.test/",
        ["SENTRY_DSN"] = $"https://{Next("0")}@errors.test/12",
        ["ORACLE"] = $"jdbc:oracle:thin:scott/{Next("_")}@db.test:1521/shop",
        ["FUNCTION"] = $"https://shop.test/api/send?code={Whole($"{Part()}{Part()}_{Part()}==")}",
        ["CACHE"] = $"redis://:{Next(InUrl)}@cache.test",
        ["MYSQL_DSN"] = $"app:{Next(InUrl)}@tcp(db.test:3306)/shop",
        ["SPRING_DATASOURCE_URL"] =
            $"jdbc:postgresql://db.test/shop?user=app&password={Next(InUrl)}&ssl=true",
        ["ConnectionStrings__Shop"] = $"Host=db.test;Password={Next(InSetting + " ")};Username=app",
        ["STORAGE"] = $"AccountName=shop;AccountKey={Next("+/")}==;EndpointSuffix=test",
        ["PG"] = $"host=db.test password='{Next(InQuotes)}' user=app",
        ["SASL_JAAS_CONFIG"] = $"a.PlainLoginModule required username=\"app\" password=\"{Next(InQuotes)}\" "
            + $"user_ada=\"{Next(InQuotes)}\";",
        ["JAVA_OPTS"] = $"-Xmx1g -Djavax.net.ssl.keyStorePassword={Next(InSetting)} -Da=b",
        ["SETTINGS"] = $$"""{"db": {"clientSecret": "{{Next(InQuotes)}}"} }""",
        ["SIGNER"] = $"-----BEGIN PRIVATE KEY-----\n{Next("+/")}\n{Next("+/")}\n-----END PRIVATE KEY-----",
        ["SESSION"] = Whole($"eyJhbGciOiJIUzI1NiJ9.eyJ{Part()}-{Part()}.{Part()}_{Part()}"),
    };

    public string[] Arguments() =>
    [
        $"--password={Next(Any)}", "--api-key", Next(Any), $"-Dssl.key.password={Next(Any)}",
        $"amqp://app:{Next(InUrl)}@queue.test",
    ];

    public string[] Headers() =>
    [
        $"Authorization: Bearer {Next(InUrl)}", $"X-Api-Key: {Next(InUrl)}",
        $"Cookie: session={Next("-_")}; theme=dark", $"X-Auth-Key: {Next(InUrl)}",
        $"x-functions-key: {Next(InUrl)}",
    ];

    /// <summary>A shell command that does nothing with its secrets.</summary>
    public string ShellCommand() =>
        $": PGPASSWORD='{Next(InQuotes)}' curl -u app:{Next("-_")} -H \"Authorization: Bearer {Next("-_")}\""
            + $"; : mysql -p{Next("-_")}; : redis-cli -a {Next("-_")}"
            + $"; : sqlcmd -Q 'a; b' -P '{Next(InQuotes)}'; : mongosh -u app -p {Next("-_")}";

    /// <summary>Lines in which programs print secrets that the test has never seen.</summary>
    public string[] LogLines() =>
    [
        $$"""{"API Key":"{{Next(InQuotes)}}","Private Key (new)":"{{Next(InQuotes)}}"}""",
        $"Access Key: {Next(InUrl)}",
        $$"""{"password"=>"{{Next(InQuotes)}}"}""",
        $"    [password] => {Next(InSetting + " ")}",
        $$"""{"name":"DB_PASSWORD","value":"{{Next(InQuotes)}}"}""",
        $"- name: DB_PASSWORD\n  value: {Next(InUrl)}",
        $"<add key=\"password\" value=\"{Next(InUrl)}\"/>",
        $"[('x-api-key', b'{Next(InQuotes)}')] {{'token': b'{Next(InQuotes)}'}}",
        $"+ DB_PASSWORD='{Next("-")}'\\''{Next(InQuotes)}'",
    ];

    /// <summary>The secrets stand where a message cuts the record short, and before and after that.</summary>
    public string Record(int number) => $$"""
        {"order":{{number}},"password":"{{Next(InQuotes)}}","login":{"token":"{{Next(InQuotes)}}"},
        """ + $$"""
        "callback":"https://shop.test/paid?access_token={{Next(InUrl)}}"}
        """;

    /// <summary>Fails if an output has a part of a secret, also inside a page's data.</summary>
    public void AssertNoneIn(params string[] outputs)
    {
        var found = from output in outputs
                    from text in Encoded()
                        .Matches(output).Select(static it => Decoded(it.Value)).Append(output)
                    from part in _parts
                    let at = text.IndexOf(part, StringComparison.Ordinal)
                    where at >= 0
                    select $"seed {seed}, {part}: "
                        + $"{text[Math.Max(0, at - 80)..Math.Min(text.Length, at + 40)]}";
        Assert.False(found.Any(), string.Join('\n', found.Take(5)));
    }

    [GeneratedRegex("(?<=[\">])([A-Za-z0-9+/]{4}){6,}([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?(?=[\"<])",
        RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex Encoded();

    private static string Decoded(string base64)
    {
        var bytes = Convert.FromBase64String(base64);
        if (bytes is not [0x1f, 0x8b, ..])
        {
            return Encoding.UTF8.GetString(bytes);
        }
        using var reader =
            new StreamReader(new GZipStream(new MemoryStream(bytes), CompressionMode.Decompress));
        return reader.ReadToEnd();
    }

    /// <summary>Returns two parts with some of these signs between them.</summary>
    private string Next(string signs) => Whole(Part() + Draw(signs, _chance.Below(4)) + Part());

    private string Whole(string secret)
    {
        Values.Add(secret);
        return secret;
    }

    private string Part()
    {
        _parts.Add($"{Draw(Letters, PartLength - 1)}{_chance.Below(10)}");
        return _parts[^1];
    }

    private string Draw(string from, int count) =>
        string.Concat(Enumerable.Range(0, count).Select(_ => from[_chance.Below(from.Length)]));
}
