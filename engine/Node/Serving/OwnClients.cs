using System;
using Testbed.Client;
using Testbed.Node.Authorization;
using Testbed.Node.Controller;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Serving;

/// <summary>
/// Recognizes the requests that another broker sends as an ordinary client, which no quota throttles. The
/// client id of such a request is its purpose, a dash and the node id.
/// </summary>
internal static class OwnClients
{
    public const string RegistryTopic = ProtectedTopics.Schemas;

    /// <summary>The schema registry reads and writes its topic.</summary>
    public const string Registry = "testbed-registry";

    /// <summary>The lag of a share group needs the high watermark, which only consumers get.</summary>
    public const string ShareLag = "shares";

    /// <summary>The leader of a share partition writes to the group's dead-letter topic.</summary>
    public const string DeadLetters = "dead-letters";

    /// <summary>A replica reads the copy of its damaged records, also from a follower.</summary>
    public const string Repair = "testbed-repair";

    /// <summary>Like a follower, such a reader needs no permission for the topic.</summary>
    public static bool IsRepair(in RequestAccess access) =>
        HasPurpose(access.ClientId, Repair) && access.Has(AclOperation.ClusterAction, AclResource.Cluster);

    /// <summary>The client id alone is not enough, because any client can send it.</summary>
    public static bool HaveSent(in RequestAccess access, IRequest request, MetadataImage image) =>
        ((HasPurpose(access.ClientId, Registry) && IsForRegistry(request, image))
            || (HasPurpose(access.ClientId, DeadLetters) && request is ProduceRequest)
            || (HasPurpose(access.ClientId, Repair) && request is FetchRequest)
            || (HasPurpose(access.ClientId, ShareLag) && request is ListOffsetsRequest))
        && access.Has(AclOperation.ClusterAction, AclResource.Cluster);

    public static bool IsRegistry(in RequestAccess access) => HasPurpose(access.ClientId, Registry);

    private static bool HasPurpose(ReadOnlySpan<char> clientId, string purpose) =>
        clientId.StartsWith(purpose, StringComparison.Ordinal)
        && clientId[purpose.Length..] is ['-', .. var node]
        && !node.ContainsAnyExceptInRange('0', '9');

    private static bool IsForRegistry(IRequest request, MetadataImage image) => request switch
    {
        ProduceRequest { TopicData: [var only] } => only.TopicId == image.Topic(RegistryTopic)?.Id,
        FetchRequest { SessionId: 0, Topics: [var only] } => only.TopicId == image.Topic(RegistryTopic)?.Id,
        ListOffsetsRequest { Topics: [{ Name: RegistryTopic }] } => true,
        ListGroupsRequest => true,    // the search for another registry
        _ => request is MetadataRequest { Topics: [{ Name: RegistryTopic }] },
    };
}
