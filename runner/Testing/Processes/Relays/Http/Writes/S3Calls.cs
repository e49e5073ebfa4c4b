using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Xml;
using System.Xml.Linq;
using Microsoft.AspNetCore.WebUtilities;

namespace Testbed.Testing.Processes.Relays;

/// <summary>Recognizes the calls of S3, with the bucket in the path, and reads and writes its XML.</summary>
internal static class S3Calls
{
    public const string ContentType = "application/xml";
    public const string UploadId = "uploadId";
    public const string PartNumber = "partNumber";

    private static readonly XNamespace Space = "http://s3.amazonaws.com/doc/2006-03-01/";

    private static readonly string[] ListParameters =
    [
        "list-type", "prefix", "delimiter", "encoding-type", "max-keys", "marker", "start-after",
        "continuation-token", "fetch-owner",
    ];

    /// <summary>The body of an error that a client may retry.</summary>
    public static byte[] InternalError => Error("InternalError", "An internal error occurred. Try again.");

    public static S3Call Of(SentHttp request)
    {
        var asked = QueryHelpers.ParseQuery(request.Query).Keys
            .Where(static name => name is not "x-id")
            .Where(static name => !name.StartsWith("response-", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal)
            .ToList();
        return (request.Method, request.Names, asked) switch
        {
            _ when !request.IsForS3 => S3Call.Other,
            ("GET", [_], _) when asked.TrueForAll(ListParameters.Contains) => S3Call.List,
            ("POST", [_], ["delete"]) => S3Call.DeleteSeveral,
            ("GET", [_], ["uploads"] or ["prefix", "uploads"]) => S3Call.ListUploads,
            ("GET", [_], ["location"]) => S3Call.Locate,
            ("HEAD" or "PUT", [_], []) when request.Body.IsEmpty || Parse(request.Body) is not null =>
                S3Call.RequireBucket,
            (_, [] or [_], _) => S3Call.Other,
            ("GET" or "HEAD", _, []) => S3Call.Read,
            ("PUT", _, []) => request.CopySource is null ? S3Call.Put : S3Call.Copy,
            ("DELETE", _, []) => S3Call.Delete,
            ("POST", _, ["uploads"]) => S3Call.BeginUpload,
            ("PUT", _, [PartNumber, UploadId]) => S3Call.UploadPart,
            ("POST", _, [UploadId]) => S3Call.CompleteUpload,
            ("DELETE", _, [UploadId]) => S3Call.AbortUpload,
            _ => S3Call.Other,
        };
    }

    /// <summary>S3 sends the status of a long call before it knows whether the call succeeds.</summary>
    public static bool MayFailAfterStatus(SentHttp request) =>
        Of(request) == S3Call.CompleteUpload || request is { IsForS3: true, CopySource: not null };

    /// <summary>Returns "/bucket/key" without escapes.</summary>
    public static string PathOf(SentHttp request) => Uri.UnescapeDataString(request.Path);

    public static StoredChange ChangeOf(string path, ChangeKind kind) =>
        StoredChange.Of(path, kind) with { OnlyLastCounts = true };

    /// <summary>Returns null unless the bytes are XML.</summary>
    public static XElement? Parse(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            using var stream = new MemoryStream(bytes.Span.TrimStart(" \r\n"u8).ToArray());
            using var reader = XmlReader.Create(stream);
            return XElement.Load(reader);
        }
        catch (XmlException)
        {
            return null;
        }
    }

    /// <summary>Returns the children with this name, in any namespace.</summary>
    public static IEnumerable<XElement> ChildrenOf(XElement? parent, string name) =>
        parent?.Elements().Where(it => it.Name.LocalName == name) ?? [];

    public static string TextOf(XElement parent, string name) =>
        ChildrenOf(parent, name).FirstOrDefault()?.Value ?? "";

    public static XElement Element(string name, params object?[] content) => new(Space + name, content);

    public static byte[] BytesOf(XElement root) => Encoding.UTF8.GetBytes(
        $"""<?xml version="1.0" encoding="UTF-8"?>{root.ToString(SaveOptions.DisableFormatting)}""");

    /// <summary>An error has no namespace.</summary>
    public static byte[] Error(string code, string message) =>
        BytesOf(new("Error", new XElement("Code", code), new XElement("Message", message)));
}

internal enum S3Call
{
    Other,
    Read,
    List,
    Put,
    Copy,
    Delete,
    DeleteSeveral,
    BeginUpload,
    UploadPart,
    CompleteUpload,
    AbortUpload,
    ListUploads,

    /// <summary>GetBucketLocation.</summary>
    Locate,

    /// <summary>HeadBucket or CreateBucket.</summary>
    RequireBucket,
}
