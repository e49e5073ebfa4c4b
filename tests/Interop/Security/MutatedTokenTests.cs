using System;
using System.Buffers.Text;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Sends damaged OAuth tokens, which the node must parse before it knows the peer.</summary>
public sealed class MutatedTokenTests
{
    private static readonly string[] Fields =
        ["alg", "kid", "x5t", "typ", "cty", "zip", "enc", "crit", "sub", "aud", "iss", "exp", "nbf", "iat"];

    private static readonly string[] Values =
        ["null", "true", "-1", "1e999", "9223372036854775807", "\"\"", "\"\\ud800\"", "[[1]]", "{}", "["];

    [Fact]
    public async Task Each_is_refused_and_the_node_goes_on()
    {
        await using var node = await SecureNodes.Start(1, "connection.failed.authentication.delay.ms=0");
        var token = node.Provider.Token("alice");
        var valid = Login.BearerMessage(token);
        var mutated = Mutations(token.Split('.')).Select(Login.BearerMessage);
        var cuts = Enumerable.Range(0, valid.Length).Select(length => valid[..length]);

        string[] others =
        [
            valid.Replace("n,,", "n,zz,"), valid.Replace("auth=", "auth=Bearer x\u0001auth="),
            Login.BearerMessage(node.Provider.Token(new string('a', 40_000))),
        ];
        foreach (var message in mutated.Concat(cuts).Concat(others).Append(valid))
        {
            using var client = await RawClient.Connect(node, "SASL_PLAINTEXT");
            Assert.True(await client.LogIn(Login.Bearer, message) == (message == valid), message);
        }
        Assert.DoesNotContain(MockOAuthProvider.TokenStart, node.Log);
    }

    private static IEnumerable<string> Mutations(string[] parts) =>
        from field in Fields
        from value in Values
        let header = With(parts[0], field, value)
        let claims = With(parts[1], field, value)
        from token in new[]
        {
            $"{header}.{parts[1]}.{parts[2]}",
            $"{parts[0]}.{claims}.{parts[2]}",
            $"{header}.{claims}.",
            $"{header}.AA.AA.{claims}.AA",    // the form of an encrypted token
        }
        select token;

    private static string With(string part, string field, string value)
    {
        var json = Encoding.UTF8.GetString(Base64Url.DecodeFromChars(part))
            .Replace($"\"{field}\"", "\"old\"", StringComparison.Ordinal);
        return Base64Url.EncodeToString(Encoding.UTF8.GetBytes($"{json[..^1]},\"{field}\":{value}}}"));
    }
}
