using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Net;
using Testbed.Tests.Shared;
using Xunit;
using static Testbed.Tests.Runner.S3Sessions;

namespace Testbed.Tests.Runner;

/// <summary>The requests of the store on S3, and its handling of responses that SeaweedFS lacks.</summary>
[Collection(S3Sessions.Collection)]
public sealed class S3ProtocolTests
{
    private const string Partial = "206 Partial Content\nContent-Range: bytes";

    private const string Role = """
        <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
        <AccessKeyId>key-of-role</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
        <SessionToken>t</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>
        </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
        """;

    [Theory]
    [InlineData(null, "us-east-1")]
    [InlineData("garage", "garage")]
    public async Task Bodies_are_sent_plain_to_the_path_of_the_bucket(string? region, string signed)
    {
        using var server = new ScriptedHttp(ScriptedHttp.Response("200 OK\nETag: \"a\"", ""));
        var settings = new Dictionary<string, string>(SettingsOf(server))
        {
            ["remote.log.storage.s3.region"] = region ?? "",
        };

        await Run(AccessOf(settings), static async (_, store) =>
        {
            Assert.Equal(StoreResult.Ok, await store.Put("a/b", new byte[10]));
            Assert.Equal("\"a\"", (await store.PutPart(new("a/b", "id"), 1, new byte[10])).Tag);
        });

        Assert.Equal(2, server.Requests.Count);
        Assert.All(server.Requests, request =>
        {
            Assert.StartsWith("PUT /bucket/prefix/a/b", request);
            Assert.Contains($"/{signed}/s3/aws4_request", request);
            Assert.Matches(@"Content-Length: 10\s", request);
            Assert.Matches("(?i)x-amz-content-sha256: [0-9a-f]{64}", request);
            Assert.Contains("Content-MD5: pjyQzDaErYsKIXamqP6QBQ==", request);    // for Object Lock
            Assert.DoesNotMatch("(?i)chunked|checksum|trailer|encryption", request);
        });
    }

    [Theory]
    [InlineData($"{Partial} 10-19/100", "short", 10, "has closed the connection")]
    [InlineData($"{Partial} 10-14/100", "short", 5, "has closed the connection")]
    [InlineData($"{Partial} 0-9/100", "0123456789", 10, "requested range")]
    [InlineData("200 OK", "the whole of the object", 23, "requested range")]
    [InlineData("404 Not Found", "<html>a proxy</html>", 20, "status 404")]
    [InlineData("301 Moved", "<Error><Code>PermanentRedirect</Code></Error>", 45, "another region")]
    [InlineData("403 Forbidden", "<Error><Code>AccessDenied</Code></Error>", 40, "s3:ListBucket")]
    [InlineData("503 Slow Down", "<Error><Code>SlowDown</Code></Error>", 36, "status 503 and SlowDown")]
    public async Task A_read_fails_without_its_whole_range(string head, string body, int length, string text)
    {
        using var server = new ScriptedHttp(ScriptedHttp.Response(head, body, length));

        await Run(AccessOf(SettingsOf(server)), async (_, store) =>
            Assert.Contains(text, (await store.Read("key", 10, new byte[10])).Problem));

        Assert.InRange(server.Requests.Count, 1, 2);
    }

    [Theory]
    [InlineData("")]
    [InlineData("<Error><Code>InternalError</Code></Error>")]
    [InlineData("<CompleteMultipartUploadResult></CompleteMultipartUploadResult>")]
    public async Task The_status_200_alone_does_not_complete_an_upload(string body)
    {
        using var server = new ScriptedHttp(ScriptedHttp.Response("200 OK", body));

        await Run(AccessOf(SettingsOf(server)), static async (_, store) =>
            Assert.Equal(StoreStatus.Failed, (await store.CompleteUpload(new("key", "id"), ["a"])).Status));
    }

    [Theory]
    [InlineData("<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>")]
    [InlineData("<html><body>a web server</body></html>")]
    public async Task A_listing_without_a_certain_end_is_no_empty_store(string body)
    {
        using var server = new ScriptedHttp(ScriptedHttp.Response("200 OK", body));

        await Run(AccessOf(SettingsOf(server)), static async (_, store) =>
            Assert.False((await store.List(StoreEntryKind.Objects, "", null)).Result.IsOk));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_stalled_response_ends_at_the_time_limit(bool hasBegun)
    {
        var begun = ScriptedHttp.Response($"{Partial} 0-9/100", "short", 10);
        using var server = new ScriptedHttp(hasBegun ? begun : "", stalls: true);

        await Run(AccessOf(SettingsOf(server), timeoutMs: 500), async (_, store) =>
        {
            // On a busy machine, the first reads can end before they reach the stall.
            byte[] into;
            do
            {
                into = new byte[10];
                Assert.Equal(HostedStore.TimedOut, (await store.Read("key", 0, into)).Problem);
            }
            while (hasBegun ? into[0] != 's' : server.Requests.IsEmpty);
        });
    }

    [Fact]
    public Task A_bucket_without_a_region_names_the_setting() => Run(
        AccessOf(new() { ["remote.log.storage.url"] = "s3://bucket" }),
        static async (_, store) =>
            Assert.Contains("set remote.log.storage.s3.region", (await store.Delete("key")).Problem));

    /// <summary>The SDK keeps what it has found for the whole process, so one test has all steps.</summary>
    [Fact]
    public async Task Credentials_come_from_a_role_or_the_environment_as_soon_as_these_have_some()
    {
        const long RefusalCachedMs = 5_500;    // the SDK repeats a refusal of STS for up to five seconds
        using var folder = new TemporaryFolder();
        using var server = new ScriptedHttp(ScriptedHttp.Response("204 No Content", ""));
        var answer = ScriptedHttp.Response(
            "403 Forbidden", "<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>");
        using var tokens = new ScriptedHttp(_ => answer);
        var settings = SettingsOf(server).Where(static it => !it.Key.Contains(".key")).ToDictionary();
        (string Name, string Value)[] variables =
        [
            ("AWS_ENDPOINT_URL_STS", tokens.Url), ("AWS_ROLE_ARN", "arn:aws:iam::123456789012:role/node"),
            ("AWS_WEB_IDENTITY_TOKEN_FILE", folder.PathOf("token")),
            ("AWS_ACCESS_KEY_ID", "key-of-variable"), ("AWS_SECRET_ACCESS_KEY", "secret"),
        ];
        try
        {
            await Run(AccessOf(settings), async (shard, store) =>
            {
                Assert.StartsWith("no usable credentials for S3", (await store.Delete("key")).Problem);
                Array.ForEach(variables[..3], Set);
                Assert.Contains("AWS_WEB_IDENTITY_TOKEN_FILE", (await store.Delete("key")).Problem);
                File.WriteAllText(folder.PathOf("token"), "token");
                Assert.Matches("STS .* AccessDenied.* trust policy", (await store.Delete("key")).Problem);
                answer = ScriptedHttp.Response("200 OK", Role);
                await shard.Delay(RefusalCachedMs);
                Assert.Equal(StoreResult.Ok, await store.Delete("key"));
                Array.ForEach(variables[3..], Set);
                Assert.Equal(StoreResult.Ok, await store.Delete("key"));
            });
        }
        finally
        {
            Array.ForEach(variables, static it => Environment.SetEnvironmentVariable(it.Name, null));
        }

        Assert.Collection(
            server.Requests,
            static request => Assert.Contains("Credential=key-of-role/", request),
            static request => Assert.Contains("Credential=key-of-variable/", request));

        static void Set((string Name, string Value) it) =>
            Environment.SetEnvironmentVariable(it.Name, it.Value);
    }
}
