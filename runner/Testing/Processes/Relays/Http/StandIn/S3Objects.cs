using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.AspNetCore.Http;
using static Testbed.Testing.Processes.Relays.S3Answers;
using static Testbed.Testing.Processes.Relays.S3Calls;

namespace Testbed.Testing.Processes.Relays;

/// <summary>Holds the objects of S3. Each bucket exists, and is empty at first.</summary>
internal sealed class S3Objects
{
    /// <summary>By "/bucket/key". Null after a delete.</summary>
    private readonly SortedDictionary<string, StoredObject?> _all = new(StringComparer.Ordinal);
    private readonly S3Multipart _uploads;

    public S3Objects() => _uploads = new(_all);

    /// <summary>Returns null if the default answer fits, as for a key that was never written.</summary>
    /// <exception cref="UnknownRequestException">Only the real server knows the answer.</exception>
    public StandInAnswer? Answer(SentHttp request, IHeaderDictionary headers)
    {
        var (path, call) = (PathOf(request), Of(request));
        S3Conditions.RequireKnown(call, headers);
        if (request.CopySource is not null && $"{headers["x-amz-copy-source"]}".Contains('?'))
        {
            throw new UnknownRequestException("the versions of an object");
        }
        var source = request.CopySource is { } name
            ? _all.GetValueOrDefault(name)
            : StoredObject.Of(request.Body.ToArray(), headers);
        return call switch
        {
            S3Call.Read => Read(path, headers),
            S3Call.List => Success(S3Listing.Of(request, _all)),
            S3Call.Put or S3Call.Copy or S3Call.CompleteUpload
                when S3Conditions.RefusalOfWrite(_all.GetValueOrDefault(path), headers) is { } refusal =>
                refusal,
            _ when source is null => NoSuchKey,
            S3Call.Put => Uploaded(_all[path] = source),
            S3Call.Copy => Copy(path, source, headers),
            S3Call.Delete => Delete([path], NoContent),
            S3Call.DeleteSeveral => DeleteSeveral(request),
            S3Call.BeginUpload => _uploads.Begin(request, source),
            S3Call.UploadPart => UploadPart(request, source, headers),
            S3Call.CompleteUpload => _uploads.Complete(request),
            S3Call.AbortUpload => _uploads.Abort(request),
            S3Call.ListUploads => _uploads.List(request),
            S3Call.Locate => Success(Element("LocationConstraint")),
            S3Call.RequireBucket => null,
            _ => throw new UnknownRequestException(),
        };
    }

    private StandInAnswer? Read(string path, IHeaderDictionary headers) =>
        _all.TryGetValue(path, out var stored)
            ? stored is null ? NoSuchKey : S3Conditions.Read(stored, headers)
            : null;

    private StandInAnswer Copy(string path, StoredObject source, IHeaderDictionary headers)
    {
        var copy = headers["x-amz-metadata-directive"] == "REPLACE"
            ? StoredObject.Of(source.Content, headers)
            : new(source.Content, source.ContentType) { Metadata = source.Metadata };
        _all[path] = copy;
        return Copied("CopyObjectResult", copy);
    }

    private StandInAnswer? DeleteSeveral(SentHttp request)
    {
        var members = ChildrenOf(Parse(request.Body), "Object").SelectMany(static it => it.Elements());
        UnknownRequestException.ThrowIfAny(
            "member", members.Select(static it => it.Name.LocalName).Except(["Key"]));
        return request.Batch is S3Deletion batch
            ? Delete(batch.Keys.Select(key => $"/{request.Names[0]}/{key}"), answer: null)
            : Failure(400, "MalformedXML", "The request has no list of objects.");
    }

    private StandInAnswer? Delete(IEnumerable<string> paths, StandInAnswer? answer)
    {
        paths.ToList().ForEach(path => _all[path] = null);
        return answer;
    }

    private StandInAnswer UploadPart(SentHttp request, StoredObject source, IHeaderDictionary headers)
    {
        var range = new HeaderDictionary { ["Range"] = headers["x-amz-copy-source-range"] };
        var read = S3Conditions.Read(source, range);
        return read.IsSuccess ? _uploads.AddPart(request, new(read.Body, ContentType: null)) : read;
    }
}
