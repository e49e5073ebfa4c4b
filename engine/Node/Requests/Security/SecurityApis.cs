using Testbed.Node.Controller;
using Testbed.Node.Requests.Admin;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests.Security;

/// <summary>
/// Registers the security APIs that brokers and controllers answer from their own state. Call it last,
/// because without an authorizer it replaces the handlers of CreateAcls and DeleteAcls.
/// </summary>
internal static class SecurityApis
{
    private const string NoAuthorizer = "No Authorizer is configured.";
    private const string NoLogin =
        "this listener does not support SASL, or the login has ended; check security.protocol";

    public static void AddTo(ServedApis served, NodeContext node)
    {
        // A SaslSession takes these requests while a login is possible.
        served.Add(new ImmediateHandler<SaslHandshakeRequest>(static _ =>
            new SaslHandshakeResponse { ErrorCode = ErrorCode.IllegalSaslState }));
        served.Add(new ImmediateHandler<SaslAuthenticateRequest>(static _ =>
            new SaslAuthenticateResponse { ErrorCode = ErrorCode.IllegalSaslState, ErrorMessage = NoLogin }));
        served.Add(new ImmediateHandler<DescribeUserScramCredentialsRequest>(
            request => ScramDescription.Respond(node.Image, request)));
        served.Add(new ImmediateHandler<DescribeDelegationTokenRequest>(
            (request, access) => node.Security.Tokens.Describe(node.Image, access, request)));
        served.Add(new ImmediateHandler<DescribeAclsRequest>(request => node.Security.Authorizer is null
            ? new DescribeAclsResponse { ErrorCode = ErrorCode.SecurityDisabled, ErrorMessage = NoAuthorizer }
            : AclRequests.Respond(node.Image, request)));
        if (node.Security.Authorizer is null)
        {
            served.Add(new ImmediateHandler<CreateAclsRequest>(Disabled));
            served.Add(new ImmediateHandler<DeleteAclsRequest>(Disabled));
        }
    }

    /// <summary>Responds to CreateAcls or DeleteAcls on a node without an authorizer.</summary>
    public static IResponse Disabled(IRequest request) =>
        new AdminFailures(ErrorCode.SecurityDisabled, NoAuthorizer).Respond(request, default);
}
