using Testbed.Wire;

namespace Testbed.Node.Shares;

/// <summary>One partition of a request to a share coordinator.</summary>
/// <param name="Api">One of the five APIs of the share coordinator.</param>
/// <param name="Key">The share partition.</param>
/// <param name="State">The fields that the API has for the partition.</param>
internal sealed record ShareCall(ApiKey Api, ShareKey Key, ShareState State);

/// <summary>The share coordinator's response to a <see cref="ShareCall"/>.</summary>
internal sealed record ShareOutcome(ShareError Error, ShareState State)
{
    public bool IsOk => Error.IsNone;

    /// <summary>Whether repeating the call cannot change the outcome.</summary>
    public bool IsFinal => Error.Code is ErrorCode.None or ErrorCode.InvalidRequest
        or ErrorCode.FencedLeaderEpoch or ErrorCode.FencedStateEpoch;

    public static ShareOutcome Failed(ErrorCode error, string? message = null) =>
        new(new(error, message), new(0, 0, 0));
}
