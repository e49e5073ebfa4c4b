using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>The AWS SDK sends the same requests to the stand-in and to a real S3 server.</summary>
public sealed class S3StandInTests
{
    private const string Bucket = S3Server.Bucket;
    private const string OtherTag = "\"00000000000000000000000000000000\"";
    private const int Large = 5 * 1024 * 1024;

    /// <summary>Each answer is that of Amazon's specification. The name is also the key.</summary>
    private static readonly (string Name, string Answer, Func<Probe, Task> Send)[] Probes =
    [
        ("get-missing", "404 NoSuchKey", it => it.Get()),
        ("head-missing", "404 NotFound", it => it.S3.GetObjectMetadataAsync(Bucket, it.Key)),
        ("copy-missing", "404 NoSuchKey", it => it.S3.CopyObjectAsync(Bucket, "none", Bucket, it.Key)),
        ("get-match", "ok", async it => await it.Get(match: await it.Put())),
        ("get-match-other", "412 PreconditionFailed", it => it.AfterPut(() => it.Get(match: OtherTag))),
        ("get-none-match", "304 NotModified", async it => await it.Get(noneMatch: await it.Put())),
        ("get-none-match-other", "ok", it => it.AfterPut(() => it.Get(noneMatch: OtherTag))),
        ("put-match", "ok", async it => await it.Put(match: await it.Put())),
        ("put-match-other", "412 PreconditionFailed", it => it.AfterPut(() => it.Put(match: OtherTag))),
        ("put-match-missing", "404 NoSuchKey", it => it.Put(match: OtherTag)),
        ("put-match-deleted", "404 NoSuchKey", it => it.PutAfterDelete()),
        ("put-none-match", "412 PreconditionFailed", it => it.AfterPut(() => it.Put(noneMatch: "*"))),
        ("put-none-match-missing", "ok", it => it.Put(noneMatch: "*")),
        ("upload", "ok", async it => Assert.EndsWith("-2\"", await it.Complete(await it.Upload(Large, 1)))),
        ("small-part", "400 EntityTooSmall", async it => await it.Complete(await it.Upload(Large - 1, 1))),
        ("no-part", "400 MalformedXML", async it => await it.Complete(await it.Upload())),
        ("descending", "400 InvalidPartOrder",
            async it => await it.Complete([.. (await it.Upload(Large, Large)).Select(Descending.Of)])),
        ("wrong-tag", "400 InvalidPart", it => it.AfterPart(() => it.Complete([new(1, OtherTag)]))),
        ("complete-aborted", "404 NoSuchUpload", it => it.AfterAbort(it.Complete)),
        ("part-aborted", "404 NoSuchUpload", it => it.AfterAbort(_ => it.AddPart(2, 1))),
        ("list-open", "ok", it => it.AfterPart(async () => Assert.True(await it.IsListed()))),
        ("list-aborted", "ok", it => it.AfterAbort(async _ => Assert.False(await it.IsListed()))),
    ];

    /// <summary>The answers with which SeaweedFS departs from the specification.</summary>
    private static readonly Dictionary<string, string> Departures = new()
    {
        ["copy-missing"] = "400 InvalidArgument",
        ["put-match-missing"] = "412 PreconditionFailed",
        ["put-match-deleted"] = "412 PreconditionFailed",
        ["no-part"] = "404 NoSuchUpload",
    };

    [Fact]
    public async Task The_stand_in_answers_as_the_specification_says()
    {
        using var server = new TappedStandIn();

        Assert.Empty(await DifferencesOf(server.Url));
    }

    [FactWith(Need.Long | Need.S3)]
    public async Task A_real_server_gives_the_same_answers()
    {
        var server = new S3Server();
        try
        {
            await server.InitializeAsync();

            // A later release of SeaweedFS may follow the specification.
            var differences = (await DifferencesOf(server.Endpoint)).Except(Departures);
            Assert.True(!differences.Any(), string.Join('\n', differences));
        }
        finally
        {
            await server.DisposeAsync();
        }
    }

    private static async Task<Dictionary<string, string>> DifferencesOf(string url)
    {
        using var s3 = new AmazonS3Client(
            new BasicAWSCredentials(S3Server.AccessKeyId, S3Server.SecretAccessKey),
            new AmazonS3Config { ServiceURL = url, ForcePathStyle = true, MaxErrorRetry = 0 });
        var differences = new Dictionary<string, string>();
        foreach (var (name, expected, send) in Probes)
        {
            var answer = await Record.ExceptionAsync(() => send(new(s3, name))) switch
            {
                null => "ok",
                AmazonS3Exception error => $"{(int)error.StatusCode} {error.ErrorCode}",
                var other => other.Message,
            };
            if (answer != expected)
            {
                differences[name] = answer;
            }
        }
        return differences;
    }

    /// <summary>The SDK sorts the parts of a completion.</summary>
    private sealed class Descending : PartETag, IComparable<PartETag>
    {
        public static PartETag Of(PartETag part) =>
            new Descending { PartNumber = part.PartNumber, ETag = part.ETag };

        int IComparable<PartETag>.CompareTo(PartETag? other) => -CompareTo(other);
    }

    /// <summary>The calls for one key.</summary>
    private sealed record Probe(AmazonS3Client S3, string Key)
    {
        private string? _uploadId;

        public async Task Get(string? match = null, string? noneMatch = null)
        {
            using var response = await S3.GetObjectAsync(
                new() { BucketName = Bucket, Key = Key, EtagToMatch = match, EtagToNotMatch = noneMatch });
        }

        public async Task<string> Put(string? match = null, string? noneMatch = null) =>
            (await S3.PutObjectAsync(new()
            {
                BucketName = Bucket, Key = Key, ContentBody = "1", IfMatch = match, IfNoneMatch = noneMatch,
            })).ETag;

        public async Task AfterPut(Func<Task> call)
        {
            await Put();
            await call();
        }

        public async Task PutAfterDelete()
        {
            var tag = await Put();
            await S3.DeleteObjectAsync(Bucket, Key);
            await Put(match: tag);
        }

        public async Task<List<PartETag>> Upload(params int[] sizes)
        {
            _uploadId = (await S3.InitiateMultipartUploadAsync(Bucket, Key)).UploadId;
            return [.. await Task.WhenAll(sizes.Select((size, index) => AddPart(index + 1, size)))];
        }

        public async Task<PartETag> AddPart(int number, int size)
        {
            using var content = new MemoryStream(new byte[size]);
            var response = await S3.UploadPartAsync(new()
            {
                BucketName = Bucket, Key = Key, UploadId = _uploadId, PartNumber = number,
                InputStream = content,
            });
            return new(number, response.ETag);
        }

        public async Task<string> Complete(List<PartETag> parts) => (await S3.CompleteMultipartUploadAsync(
            new() { BucketName = Bucket, Key = Key, UploadId = _uploadId, PartETags = parts })).ETag;

        public async Task AfterPart(Func<Task> call)
        {
            await Upload(1);
            await call();
        }

        public async Task AfterAbort(Func<List<PartETag>, Task> call)
        {
            var parts = await Upload(1);
            await S3.AbortMultipartUploadAsync(Bucket, Key, _uploadId);
            await call(parts);
        }

        public async Task<bool> IsListed() => (await S3.ListMultipartUploadsAsync(Bucket, Key))
            .MultipartUploads?.Exists(it => (it.Key, it.UploadId) == (Key, _uploadId)) == true;
    }
}
