using System;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Http;
using System.Net.Sockets;
using System.Security.Authentication;
using Amazon.Runtime;
using Testbed.Net;

namespace Testbed.Runner;

/// <summary>
/// Explains the failures of S3. It never quotes a message of the server or the SDK, because these have keys,
/// request ids and parts of the credentials.
/// </summary>
internal static class S3Problems
{
    public const string NoRegion = $"the bucket's region is unknown; set {Region}, or AWS_REGION";

    public const string NoCredentials = $"no usable credentials for S3 were found; set {Keys}, or provide "
        + "them through AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, an AWS profile or the machine's role";

    public const string WrongRange = $"the server has not returned the requested range of an object{IsItS3}";

    public const string NoNextPage = $"the server has not said how its listing continues{IsItS3}";

    public const string Incomplete = $"the server's response lacks an upload id or an ETag{IsItS3}";

    private const string IsItS3 = $"; check that {Endpoint} is an S3 server";
    private const string Endpoint = "remote.log.storage.s3.endpoint";
    private const string Region = "remote.log.storage.s3.region";
    private const string Keys =
        "remote.log.storage.s3.access.key.id and remote.log.storage.s3.secret.access.key";

    private const int CodeLengthMax = 64;

    public static string Of(Exception error, StoreAccess access) => error switch
    {
        S3ProblemException => error.Message,
        AmazonServiceException { StatusCode: >= HttpStatusCode.MultipleChoices } refusal =>
            OfRefusal(refusal, access),
        AmazonServiceException { ErrorCode.Length: > 0 } refusal => OfRefusal(refusal, access),
        _ when Has<AuthenticationException>(error) =>
            $"TLS with the S3 server has failed; check {Endpoint}, and make this machine trust the server's "
                + "certificate",
        _ when Has<SocketException>(error) || Has<IOException>(error) || Has<HttpRequestException>(error) =>
            "the S3 server cannot be reached, or has closed the connection; check the server, the network "
                + $"and {(access.Endpoint is null ? Region : Endpoint)}",
        _ when Has<TimeoutException>(error) || Has<OperationCanceledException>(error) => HostedStore.TimedOut,
        _ => $"a request to S3 has failed ({error.GetType().Name}); check the URL, {Endpoint} and {Region}",
    };

    private static string OfRefusal(AmazonServiceException refusal, StoreAccess access)
    {
        var credentials = access.AccessKeyId is null
            ? "the credentials of the environment, the AWS profile or the machine's role"
            : Keys;
        return (refusal.ErrorCode, refusal.StatusCode) switch
        {
            ("NoSuchBucket" or "InvalidBucketName", _) =>
                $"the bucket {access.Url.Bucket} does not exist; create it, or correct the URL",
            ("InvalidAccessKeyId" or "SignatureDoesNotMatch" or "InvalidToken" or "ExpiredToken", _) =>
                $"the S3 server does not accept the credentials; check {credentials}",
            ("RequestTimeTooSkewed", _) =>
                "the clocks of this machine and of the S3 server differ too much; synchronize them",
            ("AuthorizationHeaderMalformed" or "IllegalLocationConstraintException", _)
                or (_, HttpStatusCode.MovedPermanently) =>
                $"the bucket {access.Url.Bucket} is in another region; set {Region} to that region",
            ("AccessDenied", _) or (_, HttpStatusCode.Forbidden or HttpStatusCode.Unauthorized) =>
                $"access to the bucket {access.Url.Bucket} is denied; check that it exists, and that "
                    + $"{credentials} allow s3:GetObject, s3:PutObject, s3:DeleteObject, s3:ListBucket, "
                    + "s3:ListBucketMultipartUploads and s3:AbortMultipartUpload",
            var (code, status) => $"the S3 server has responded with status {(int)status}"
                + (code is { Length: > 0 and <= CodeLengthMax } && code.All(char.IsAsciiLetter)
                    ? $" and {code}"
                    : "")
                + $"; check the server's log, and {Endpoint}",
        };
    }

    private static bool Has<T>(Exception? error) =>
        error is not null && (error is T || Has<T>(error.InnerException));
}

/// <summary>A failure of S3 whose message is fit for an operator.</summary>
internal sealed class S3ProblemException(string message) : Exception(message);
