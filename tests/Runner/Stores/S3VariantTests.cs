using System;
using System.IO;
using System.Linq;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Operations.Stores;
using Testbed.Tests.Shared;
using Xunit;
using static Testbed.Tests.Runner.S3Sessions;

namespace Testbed.Tests.Runner;

/// <summary>The ways in which S3 servers and buckets differ: errors, locks, encryption and TLS.</summary>
[Collection(Collection)]
public sealed class S3VariantTests
{
    [Theory]
    [InlineData(403, "QuotaExceeded", "", "is full", false)]
    [InlineData(400, "XMinioAdminBucketQuotaExceeded", "", "is full", false)]
    [InlineData(507, "XMinioStorageFull", "", "is full", false)]
    [InlineData(507, "Other", "", "is full", false)]
    [InlineData(403, "InvalidObjectState", "", "in an archive", false)]
    [InlineData(403, "AccessDenied", "not authorized to perform: kms:Decrypt", "KMS key", false)]
    [InlineData(403, "AccessDenied", "no s3:PutObject on 7-kms-encryption/0", "is denied", false)]
    [InlineData(403, "AccessDenied", "protected by object lock", "Object Lock", false)]
    [InlineData(400, "KMS.DisabledException", "", "KMS key", false)]
    [InlineData(400, "ExpiredToken", "", "has expired", false)]
    [InlineData(403, "SecondLevelDomainForbidden", "", "addressing.style=virtual", false)]
    [InlineData(403, "AllAccessDisabled", "", "has disabled", false)]
    [InlineData(403, "Novel", "", "status 403 and Novel", false)]
    [InlineData(413, "", "", "parts of 8 MiB", false)]
    [InlineData(501, "NotImplemented", "", "lacks this request", false)]
    [InlineData(503, "SlowDown", "", "fewer requests", true)]
    [InlineData(400, "BadDigest", "", "lost or changed", true)]
    [InlineData(500, "InternalError", "", "has a fault", true)]
    public async Task An_error_gets_its_cause(int status, string code, string says, string cause, bool passes)
    {
        using var server = new ScriptedHttp(Error(status, code, $"{says} hunter2"));

        await Run(AccessOf(SettingsOf(server)), async (_, store) =>
        {
            var result = await store.PutPart(new("key", "id"), 1, new byte[1]);

            Assert.Contains(cause, result.Problem);
            Assert.DoesNotContain("hunter2", result.Problem);
            Assert.Equal(passes, result.IsTransient);
        });
    }

    [Fact]
    public async Task Each_new_object_asks_for_the_encryption_with_the_session_token()
    {
        using var server = new ScriptedHttp(Error(403, "AccessDenied"));
        var settings = SettingsOf(server, "sse=aws:kms", "sse.kms.key.id=alias/k", "session.token=hour");

        await Run(AccessOf(settings), static async (_, store) =>
        {
            await store.Put("key", new byte[1]);
            await store.BeginUpload("key");
        });

        Assert.Equal(["PUT", "POST"], server.Requests.Select(static it => it.Split(' ')[0]));
        Assert.All(server.Requests, static request =>
        {
            Assert.Matches("(?i)x-amz-server-side-encryption: aws:kms", request);
            Assert.Matches("(?i)x-amz-server-side-encryption-aws-kms-key-id: alias/k", request);
            Assert.Matches("(?i)x-amz-security-token: hour", request);
        });
    }

    /// <summary>A signed URL shows the address without a request.</summary>
    [Theory]
    [InlineData("", "https://localhost/bucket/key?")]
    [InlineData("virtual", "https://bucket.localhost/key?")]
    public async Task The_bucket_is_in_the_path_or_in_the_host_name(string style, string url)
    {
        using var server = new ScriptedHttp("");
        var settings = SettingsOf(server, "endpoint=https://localhost", $"addressing.style={style}");
        using var connector = new S3Connector(AccessOf(settings));

        var signed = await (await connector.Client(default)).GetPreSignedURLAsync(
            new() { BucketName = "bucket", Key = "key", Expires = DateTime.UtcNow.AddHours(1) });

        Assert.StartsWith(url, signed);
    }

    [Theory]
    [InlineData("own", "", "127.0.0.1", null)]
    [InlineData("", "own", "127.0.0.1", null)]
    [InlineData("", "", "127.0.0.1", "s3.ca.bundle or AWS_CA_BUNDLE")]
    [InlineData("other", "own", "127.0.0.1", "TLS with the S3 server")]
    [InlineData("own", "", "127.0.0.2", "TLS with the S3 server")]
    [InlineData("", "missing", "127.0.0.1", "correct AWS_CA_BUNDLE")]
    public async Task A_bundle_adds_authorities(string setting, string variable, string name, string? words)
    {
        using var folder = new TemporaryFolder();
        using var own = Issue(name, folder.PathOf("own"));
        using var other = Issue(name, folder.PathOf("other"));
        using var server = new ScriptedHttp(ScriptedHttp.Response("204 Gone", "")) { Certificate = own };
        var access = AccessOf(SettingsOf(server, $"ca.bundle={PathOf(setting)}"));
        Environment.SetEnvironmentVariable("AWS_CA_BUNDLE", PathOf(variable));
        try
        {
            await Run(access, async (_, store) =>
                Assert.Matches(words ?? "^$", (await store.Delete("key")).Problem ?? ""));
        }
        finally
        {
            Environment.SetEnvironmentVariable("AWS_CA_BUNDLE", null);
        }

        string? PathOf(string file) => file.Length == 0 ? null : folder.PathOf(file);
    }

    [Fact]
    public async Task A_locked_version_stays_hidden_with_a_notice()
    {
        const string Versions = """
            <ListVersionsResult><IsTruncated>false</IsTruncated>
            <DeleteMarker><Key>prefix/a</Key><VersionId>2</VersionId><IsLatest>true</IsLatest></DeleteMarker>
            <Version><Key>prefix/a</Key><VersionId>1</VersionId><IsLatest>false</IsLatest></Version>
            </ListVersionsResult>
            """;
        using var server = new ScriptedHttp(static request =>
            request.Contains("versionId=1") ? Error(403, "AccessDenied")
            : request.Contains("versions") ? ScriptedHttp.Response("200 OK", Versions)
            : ScriptedHttp.Response("204 No Content\nx-amz-delete-marker: true", ""));

        await Run(AccessOf(SettingsOf(server)), static async (_, store) =>
        {
            Assert.Contains("frees no space", (await store.Delete("a")).Notice);
            Assert.True((await store.Delete("a")).IsOk);
        });

        Assert.StartsWith("DELETE /bucket/prefix/a?", server.Requests.Last());
        Assert.DoesNotContain("versionId", server.Requests.Last());
        Assert.DoesNotContain(server.Requests, static it => it.Contains("versionId=2"));
    }

    [Theory]
    [InlineData(true, "a/1")]
    [InlineData(false, "")]
    public async Task Uploads_are_found_on_a_server_that_lists_none_by_prefix(bool isAllowed, string keys)
    {
        var requestCount = 0;
        using var server = new ScriptedHttp(request =>
        {
            requestCount++;
            return request.Contains("prefix=") ? Uploads()
                : isAllowed ? Uploads("other/a/1", "prefix/a/1", "prefix/b/1")
                : Error(403, "AccessDenied");
        });

        await Run(AccessOf(SettingsOf(server)), async (_, store) =>
        {
            var listing = await store.List(StoreEntryKind.Uploads, "a/", null);

            Assert.True(listing.Result.IsOk);
            Assert.Equal(keys, string.Join(' ', listing.Entries.Select(static it => it.Key)));
            requestCount = 0;
            await store.List(StoreEntryKind.Uploads, "c/", null);
            Assert.Equal(1, requestCount);
        });

        static string Uploads(params string[] keys) => ScriptedHttp.Response(
            "200 OK",
            "<ListMultipartUploadsResult><IsTruncated>false</IsTruncated>"
            + string.Concat(keys.Select(it => $"<Upload><Key>{it}</Key><UploadId>1</UploadId></Upload>"))
            + "</ListMultipartUploadsResult>");
    }

    private static string Error(int status, string code, string message = "") => ScriptedHttp.Response(
        $"{status} Error", $"<Error><Code>{code}</Code><Message>{message}</Message></Error>");

    /// <summary>Returns a certificate that is its own authority, and writes it to the file.</summary>
    private static X509Certificate2 Issue(string address, string path)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=store", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Parse(address));
        request.CertificateExtensions.Add(names.Build());
        var now = DateTimeOffset.UtcNow;
        var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        File.WriteAllText(path, certificate.ExportCertificatePem());
        return certificate;
    }
}
