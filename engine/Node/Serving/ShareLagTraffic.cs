using System;
using Testbed.Client;
using Testbed.Node.Authorization;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests;

/// <summary>
/// Recognizes another broker's request for the lag of a share group, which no quota throttles. That broker
/// asks as a consumer does, because it needs the high watermark.
/// </summary>
internal static class ShareLagTraffic
{
    /// <summary>The client id is this word, a dash and the node id.</summary>
    public const string Purpose = "shares";

    private const string Prefix = Purpose + "-";

    public static bool Includes(in RequestAccess access, IRequest request) =>
        request is ListOffsetsRequest
        && access.ClientId is { } id
        && id.StartsWith(Prefix, StringComparison.Ordinal)
        && !id.AsSpan(Prefix.Length).ContainsAnyExceptInRange('0', '9')
        && access.Has(AclOperation.ClusterAction, AclResource.Cluster);
}
