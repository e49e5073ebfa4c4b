using System;
using System.Threading;
using System.Threading.Tasks;
using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.Credentials;
using Amazon.RuntimeDependencies;
using Amazon.S3;
using Amazon.SecurityToken;
using Testbed.Net;

namespace Testbed.Operations.Stores;

/// <summary>
/// Creates the SDK's client, and finds its region and credentials. A search can block, so the operations of a
/// store share one. After a failure, the next operation searches again. Thread-safe.
/// </summary>
internal sealed class S3Connector(StoreAccess access) : IDisposable
{
    /// <summary>Servers without regions accept this one in signatures.</summary>
    private const string DefaultRegion = "us-east-1";

    private const int BufferBytes = 64 * 1024;

    private readonly Lock _lock = new();
    private Task<AmazonS3Client>? _connecting;    // guarded by _lock
    private AmazonS3Client? _client;              // written only by _connecting

    /// <summary>The reason of a long search; null if only the process was slow or paused.</summary>
    private string? Sought =>
        _client is null && access is { Region: null, Endpoint: null } ? S3Problems.NoRegion
        : access.AccessKeyId is null ? S3Problems.NoCredentials
        : null;

    /// <exception cref="S3ProblemException">The region or the credentials are missing.</exception>
    public async Task<AmazonS3Client> Client(CancellationToken cancel)
    {
        Task<AmazonS3Client> connecting;
        lock (_lock)
        {
            connecting = _connecting = _connecting is { IsCompleted: false }
                ? _connecting
                : Task.Run(Connect, CancellationToken.None);
        }
        try
        {
            // Outside Amazon's machines, the search ends with requests that may get no response.
            return await connecting.WaitAsync(TimeSpan.FromMilliseconds(access.TimeoutMs * 0.9), cancel);
        }
        catch (TimeoutException) when (Sought is { } problem)
        {
            throw new S3ProblemException(problem);
        }
    }

    public void Dispose() => _client?.Dispose();

    private async Task<AmazonS3Client> Connect()
    {
        _client ??= Create();
        if (access.AccessKeyId is null)
        {
            try
            {
                var found = await DefaultAWSCredentialsIdentityResolver.GetCredentialsAsync(_client.Config);
                await found.GetCredentialsAsync();
            }
            catch (Exception error)
            {
                throw new S3ProblemException(S3Problems.OfCredentials(error, HasWebIdentity()));
            }
        }
        return _client;
    }

    private AmazonS3Client Create()
    {
        var config = new AmazonS3Config
        {
            // The engine retries too. The SDK's retry covers a connection that the server has closed.
            MaxErrorRetry = 1,
            RetryMode = RequestRetryMode.Standard,
            ThrottleRetries = false,
            BufferSize = BufferBytes,
            HttpClientFactory = S3Authorities.Load(access),

            // Other servers reject the newer checksums. The signature has a hash of each body.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        Locate(config);
        if (access.AccessKeyId is not null)
        {
            return access.SessionToken is { } token
                ? new(new SessionAWSCredentials(access.AccessKeyId, access.SecretAccessKey, token), config)
                : new(new BasicAWSCredentials(access.AccessKeyId, access.SecretAccessKey), config);
        }
        GlobalRuntimeDependencyRegistry.Instance.RegisterSecurityTokenServiceClient(
            context => TokenServiceOf(context, config.HttpClientFactory));
        return new(config);
    }

    private void Locate(AmazonS3Config config)
    {
        // The SDK takes its default from AWS_ENDPOINT_URL or the profile.
        if ((access.Endpoint ?? config.ServiceURL) is { } endpoint)
        {
            config.ServiceURL = endpoint;
            config.ForcePathStyle = access.HasBucketInPath ?? true;
            config.AuthenticationRegion = access.Region
                ?? FallbackRegionFactory.GetRegionEndpoint(includeInstanceMetadata: false)?.SystemName
                ?? DefaultRegion;
        }
        else
        {
            config.ForcePathStyle = access.HasBucketInPath ?? false;
            config.RegionEndpoint = access.Region is { } region
                ? RegionEndpoint.GetBySystemName(region)
                : FallbackRegionFactory.GetRegionEndpoint()
                    ?? throw new S3ProblemException(S3Problems.NoRegion);
        }
    }

    /// <summary>
    /// Serves the roles of Kubernetes pods. The SDK would load this client by its assembly's name, which
    /// differs in the NuGet package. Null leaves other roles to the SDK, which alone has their source.
    /// </summary>
    private static AmazonSecurityTokenServiceClient? TokenServiceOf(
        CreateInstanceContext context, HttpClientFactory? authorities)
    {
        if (context.SecurityTokenServiceClientContextData is not { } wanted || !HasWebIdentity())
        {
            return null;
        }
        var config = new AmazonSecurityTokenServiceConfig
        {
            RegionEndpoint = wanted.Region,
            HttpClientFactory = authorities,
        };
        return new(new AnonymousAWSCredentials(), config);
    }

    /// <summary>The SDK prefers these variables to a profile. Its context names the wrong action.</summary>
    private static bool HasWebIdentity() =>
        Environment.GetEnvironmentVariable("AWS_WEB_IDENTITY_TOKEN_FILE") is { Length: > 0 }
        && Environment.GetEnvironmentVariable("AWS_ROLE_ARN") is { Length: > 0 };
}
