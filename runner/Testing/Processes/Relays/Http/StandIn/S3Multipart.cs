using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Xml.Linq;
using static Testbed.Testing.Processes.Relays.S3Answers;
using static Testbed.Testing.Processes.Relays.S3Calls;

namespace Testbed.Testing.Processes.Relays;

/// <summary>Holds the multipart uploads of S3, and refuses the calls that break its rules for them.</summary>
/// <param name="objects">The objects by their "/bucket/key". A completion adds one.</param>
internal sealed class S3Multipart(IDictionary<string, StoredObject?> objects)
{
    private const int PartBytesMin = 5 * 1024 * 1024;
    private const int PartNumberMax = 10_000;

    private readonly List<Upload> _all = [];

    private static StandInAnswer NoSuchUpload =>
        Failure(404, "NoSuchUpload", "The upload does not exist. It may have been aborted or completed.");

    /// <param name="request">A CreateMultipartUpload.</param>
    /// <param name="empty">Has the headers of the later object.</param>
    public StandInAnswer Begin(SentHttp request, StoredObject empty)
    {
        _all.Add(new($"{Guid.NewGuid()}", PathOf(request), empty));
        var id = Element("UploadId", _all[^1].Id);
        return Success(Element("InitiateMultipartUploadResult", NamesOf(request), id));
    }

    public StandInAnswer AddPart(SentHttp request, StoredObject part)
    {
        if (NumberOf(request.Parameter(PartNumber)) is not (>= 1 and <= PartNumberMax and var number))
        {
            return Failure(400, "InvalidArgument", $"A part's number must be from 1 to {PartNumberMax}.");
        }
        if (Find(request) is not { Result: null } upload)
        {
            return NoSuchUpload;
        }
        upload.Parts[number] = part;
        return request.CopySource is null ? Uploaded(part) : Copied("CopyPartResult", part);
    }

    public StandInAnswer Abort(SentHttp request) =>
        Find(request) is { Result: null } upload && _all.Remove(upload) ? NoContent : NoSuchUpload;

    /// <summary>A client may retry a completion, as long as the key still has that object.</summary>
    public StandInAnswer Complete(SentHttp request)
    {
        if (Find(request) is not { } upload
            || (upload.Result is not null && !ReferenceEquals(upload.Result, objects[upload.Path])))
        {
            return NoSuchUpload;
        }
        var listed = ChildrenOf(Parse(request.Body), "Part")
            .Select(static it => (Number: NumberOf(TextOf(it, "PartNumber")), ETag: TextOf(it, "ETag")))
            .ToList();
        if (RefusalOf(listed, upload) is { } refusal)
        {
            return refusal;
        }
        upload.Result ??= Joined(upload.Empty, listed.ConvertAll(it => upload.Parts[it.Number]));
        objects[upload.Path] = upload.Result;
        var tag = Element("ETag", upload.Result.ETag);
        return Success(Element("CompleteMultipartUploadResult", NamesOf(request), tag));
    }

    public StandInAnswer List(SentHttp request)
    {
        var (bucket, prefix) = ($"/{request.Names[0]}/", request.Parameter("prefix"));
        var uploads = _all
            .Where(it => it.Result is null && it.Path.StartsWith(bucket + prefix, StringComparison.Ordinal))
            .OrderBy(static it => it.Path, StringComparer.Ordinal)
            .Select(it => Element(
                "Upload",
                Element("Key", it.Path[bucket.Length..]),
                Element("UploadId", it.Id),
                Element("Initiated", S3Listing.TimeOf(it.Empty))));
        return Success(Element(
            "ListMultipartUploadsResult",
            Element("Bucket", request.Names[0]),
            Element("IsTruncated", false),
            uploads));
    }

    private static StandInAnswer? RefusalOf(List<(int Number, string ETag)> listed, Upload upload)
    {
        if (listed is [])
        {
            return Failure(400, "MalformedXML", "The request has no list of parts.");
        }
        if (listed.Zip(listed.Skip(1)).Any(static it => it.First.Number >= it.Second.Number))
        {
            return Failure(400, "InvalidPartOrder", "The numbers of the parts must ascend.");
        }
        if (listed.Exists(it => upload.Parts.GetValueOrDefault(it.Number)?.HasETag(it.ETag) != true))
        {
            return Failure(400, "InvalidPart", "A part of the list was not uploaded, or has another ETag.");
        }
        return listed[..^1].Exists(it => upload.Parts[it.Number].Content.Length < PartBytesMin)
            ? Failure(400, "EntityTooSmall", "Each part but the last must have at least 5 MiB.")
            : null;
    }

    /// <summary>The ETag is the hash of the parts' hashes, with their count.</summary>
    private static StoredObject Joined(StoredObject empty, List<StoredObject> parts)
    {
        var hashes = Convert.FromHexString(string.Concat(parts.Select(static it => it.ETag.Trim('"'))));
        return empty with
        {
            Content = [.. parts.SelectMany(static it => it.Content)],
            ETag = $"\"{HttpBodies.Md5Of(hashes)}-{parts.Count}\"",
        };
    }

    private static int NumberOf(string? text) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : 0;

    private static XElement[] NamesOf(SentHttp request) =>
        [Element("Bucket", request.Names[0]), Element("Key", PathOf(request).Split('/', 3)[2])];

    private Upload? Find(SentHttp request)
    {
        var name = (request.Parameter(UploadId), PathOf(request));
        return _all.Find(it => (it.Id, it.Path) == name);
    }

    private sealed record Upload(string Id, string Path, StoredObject Empty)
    {
        public Dictionary<int, StoredObject> Parts { get; } = [];

        /// <summary>Null until the upload is complete.</summary>
        public StoredObject? Result { get; set; }
    }
}
