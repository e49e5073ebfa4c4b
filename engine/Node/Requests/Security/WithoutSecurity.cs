using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests.Security;

/// <summary>
/// Handles the security APIs for a cluster without an authorizer or authentication. ACL, SASL and delegation
/// token requests are parsed, and rejected with the error codes that Kafka uses.
/// </summary>
internal static class WithoutSecurity
{
    private const short FirstVersionWithRequester = 3;
    private const string NoAuthorizer = "No Authorizer is configured.";
    private const string Anonymous = "ANONYMOUS";    // Kafka's principal for an unauthenticated client

    public static void AddTo(ServedApis served)
    {
        served.Add(new ImmediateHandler<DescribeAclsRequest>(static _ => new DescribeAclsResponse
        {
            ErrorCode = ErrorCode.SecurityDisabled,
            ErrorMessage = NoAuthorizer,
        }));
        served.Add(new ImmediateHandler<CreateAclsRequest>(static request => new CreateAclsResponse
        {
            Results = request.Creations.ConvertAll(static _ => new CreateAclsResponseAclCreationResult
            {
                ErrorCode = ErrorCode.SecurityDisabled,
                ErrorMessage = NoAuthorizer,
            }),
        }));
        served.Add(new ImmediateHandler<DeleteAclsRequest>(static request => new DeleteAclsResponse
        {
            FilterResults = request.Filters.ConvertAll(static _ => new DeleteAclsResponseFilterResult
            {
                ErrorCode = ErrorCode.SecurityDisabled,
                ErrorMessage = NoAuthorizer,
            }),
        }));
        AddLogins(served);
        AddTokens(served);
    }

    private static void AddLogins(ServedApis served)
    {
        served.Add(new ImmediateHandler<SaslHandshakeRequest>(static _ =>
            new SaslHandshakeResponse { ErrorCode = ErrorCode.IllegalSaslState }));
        served.Add(new ImmediateHandler<SaslAuthenticateRequest>(static _ => new SaslAuthenticateResponse
        {
            ErrorCode = ErrorCode.IllegalSaslState,
            ErrorMessage = "this listener does not support SASL; connect with security.protocol=PLAINTEXT",
        }));
    }

    private static void AddTokens(ServedApis served)
    {
        const ErrorCode refused = ErrorCode.DelegationTokenRequestNotAllowed;
        served.Add(new ImmediateHandler<CreateDelegationTokenRequest>(static (_, version) =>
            new CreateDelegationTokenResponse
            {
                ErrorCode = refused,
                PrincipalType = "User",
                PrincipalName = Anonymous,
                TokenRequesterPrincipalType = version < FirstVersionWithRequester ? "" : "User",
                TokenRequesterPrincipalName = version < FirstVersionWithRequester ? "" : Anonymous,
                IssueTimestampMs = -1,
                ExpiryTimestampMs = -1,
                MaxTimestampMs = -1,
            }));
        served.Add(new ImmediateHandler<RenewDelegationTokenRequest>(static _ =>
            new RenewDelegationTokenResponse { ErrorCode = refused, ExpiryTimestampMs = -1 }));
        served.Add(new ImmediateHandler<ExpireDelegationTokenRequest>(static _ =>
            new ExpireDelegationTokenResponse { ErrorCode = refused, ExpiryTimestampMs = -1 }));
        served.Add(new ImmediateHandler<DescribeDelegationTokenRequest>(static _ =>
            new DescribeDelegationTokenResponse { ErrorCode = refused }));
    }
}
