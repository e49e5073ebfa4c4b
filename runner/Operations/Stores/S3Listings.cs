using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Amazon.S3;
using Amazon.S3.Model;
using Testbed.Foundation;
using Testbed.Net;

namespace Testbed.Runner;

/// <summary>
/// Lists a prefix of a bucket. Names that are no valid keys are skipped, such as the objects that consoles
/// create for empty folders. The SDK returns null for an empty list.
/// </summary>
/// <param name="access">The settings.</param>
/// <param name="prefix">The start of the store's keys in the bucket.</param>
internal sealed class S3Listings(StoreAccess access, string prefix)
{
    public Task<StoreListing> List(
        AmazonS3Client client, StoreEntryKind kind, string folder, string? page, CancellationToken cancel) =>
        kind == StoreEntryKind.Uploads
            ? ListUploads(client, folder, page, cancel)
            : ListObjects(client, kind, folder, page, cancel);

    private async Task<StoreListing> ListObjects(
        AmazonS3Client client, StoreEntryKind kind, string folder, string? page, CancellationToken cancel)
    {
        var request = new ListObjectsV2Request
        {
            BucketName = access.Url.Bucket,
            Prefix = prefix + folder,
            Delimiter = kind == StoreEntryKind.Folders ? "/" : null,
            ContinuationToken = page,
            MaxKeys = access.PageEntries,
        };
        var response = await client.ListObjectsV2Async(request, cancel);
        var entries = kind == StoreEntryKind.Folders
            ? Within(folder, response.CommonPrefixes?.Select(static name => new StoreEntry(name)))
                .Where(it => it.Key != folder && ObjectKeys.IsFolder(it.Key))
            : Within(folder, response.S3Objects?.Select(static it => new StoreEntry(it.Key, it.Size ?? 0)))
                .Where(static it => ObjectKeys.IsKey(it.Key));
        return PageOf(entries, response.IsTruncated, page, response.NextContinuationToken);
    }

    /// <summary>A page's token is the marker of the upload id and that of the key, in two lines.</summary>
    private async Task<StoreListing> ListUploads(
        AmazonS3Client client, string folder, string? page, CancellationToken cancel)
    {
        var markers = page?.Split('\n', 2);
        var request = new ListMultipartUploadsRequest
        {
            BucketName = access.Url.Bucket,
            Prefix = prefix + folder,
            UploadIdMarker = markers is [{ Length: > 0 } id, _] ? id : null,
            KeyMarker = markers is [_, { Length: > 0 } key] ? key : null,
            MaxUploads = access.PageEntries,
        };
        var response = await client.ListMultipartUploadsAsync(request, cancel);
        var all = response.MultipartUploads?.Select(static it => new StoreEntry(it.Key, 0, it.UploadId));
        var next = $"{response.NextUploadIdMarker}\n{response.NextKeyMarker}";
        return PageOf(
            Within(folder, all).Where(static it => ObjectKeys.IsKey(it.Key)),
            response.IsTruncated,
            page,
            next == "\n" ? null : next);
    }

    private IEnumerable<StoreEntry> Within(string folder, IEnumerable<StoreEntry>? entries) => (entries ?? [])
        .Where(it => it.Key.StartsWith(prefix + folder, StringComparison.Ordinal))
        .Select(it => it with { Key = it.Key[prefix.Length..] });

    /// <summary>Sorts, because servers that keep directories list "a/b" before "a.b".</summary>
    private static StoreListing PageOf(
        IEnumerable<StoreEntry> entries, bool? isTruncated, string? page, string? next) =>
        isTruncated is null || (isTruncated.Value && (string.IsNullOrEmpty(next) || next == page))
            ? throw new S3ProblemException(S3Problems.NoNextPage)
            : new StoreListing(
                StoreResult.Ok,
                [.. entries.OrderBy(static it => it.Key, StringComparer.Ordinal)],
                isTruncated.Value ? next : null);
}
