using System;
using System.Linq;
using Microsoft.AspNetCore.Http;
using static Testbed.Testing.Processes.Relays.S3Answers;

namespace Testbed.Testing.Processes.Relays;

/// <summary>Applies If-Match and If-None-Match as S3 does.</summary>
internal static class S3Conditions
{
    private static readonly string[] Prefixes = ["If-", "x-amz-if-", "x-amz-copy-source-if-", "x-amz-write-"];

    private static StandInAnswer Failed =>
        Failure(412, "PreconditionFailed", "A condition of the request does not hold.");

    /// <exception cref="UnknownRequestException">The request has another condition.</exception>
    public static void RequireKnown(S3Call call, IHeaderDictionary headers)
    {
        string[] known = call switch
        {
            S3Call.Read => ["If-Match", "If-None-Match"],
            S3Call.Put or S3Call.Copy or S3Call.CompleteUpload =>
                headers.IfNoneMatch == "*" ? ["If-Match", "If-None-Match"] : ["If-Match"],
            _ => [],
        };
        var unknown = headers.Keys.Except(known, StringComparer.OrdinalIgnoreCase).Where(IsCondition);
        UnknownRequestException.ThrowIfAny("header", unknown);
    }

    public static StandInAnswer Read(StoredObject stored, IHeaderDictionary headers)
    {
        if (headers.IfMatch.Count > 0 && !IsNamed(stored, $"{headers.IfMatch}"))
        {
            return Failed;
        }
        return stored.Read(headers) switch
        {
            var answer when IsNamed(stored, $"{headers.IfNoneMatch}") => answer with { Status = 304 },
            { Status: 416 } => Failure(416, "InvalidRange", "The range is outside the object."),
            var answer => answer,
        };
    }

    /// <summary>Returns null if the request may replace the object, which is null for a free key.</summary>
    public static StandInAnswer? RefusalOfWrite(StoredObject? stored, IHeaderDictionary headers)
    {
        if (stored is null)
        {
            return headers.IfMatch.Count > 0 ? NoSuchKey : null;
        }
        var isOther = headers.IfMatch.Count > 0 && !IsNamed(stored, $"{headers.IfMatch}");
        return isOther || headers.IfNoneMatch == "*" ? Failed : null;
    }

    private static bool IsCondition(string header) =>
        Prefixes.Any(prefix => header.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));

    private static bool IsNamed(StoredObject stored, string tags) =>
        tags.Split(',', StringSplitOptions.TrimEntries).Any(tag => tag == "*" || stored.HasETag(tag));
}
