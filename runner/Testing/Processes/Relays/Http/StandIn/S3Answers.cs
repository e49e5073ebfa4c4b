using System.Collections.Generic;
using System.Xml.Linq;
using static Testbed.Testing.Processes.Relays.S3Calls;

namespace Testbed.Testing.Processes.Relays;

/// <summary>Writes the responses of S3.</summary>
internal static class S3Answers
{
    public static StandInAnswer NoContent => new(204, []);

    public static StandInAnswer NoSuchKey => Failure(404, "NoSuchKey", "The key does not exist.");

    public static StandInAnswer Success(XElement root) =>
        new(200, BytesOf(root)) { ContentType = ContentType };

    public static StandInAnswer Failure(int status, string code, string message) =>
        new(status, Error(code, message)) { ContentType = ContentType };

    public static StandInAnswer Uploaded(StoredObject stored) =>
        new(200, []) { Headers = new Dictionary<string, string> { ["ETag"] = stored.ETag } };

    public static StandInAnswer Copied(string result, StoredObject copy) => Success(
        Element(result, Element("ETag", copy.ETag), Element("LastModified", S3Listing.TimeOf(copy))));
}
