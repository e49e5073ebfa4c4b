using Testbed.Foundation;

namespace Testbed.Node.Controller;

/// <summary>
/// Says that a partition has elected a leader that may lack acknowledged records. The end of the loss is
/// unknown, because the replicas that knew it have lost it too, or are absent.
/// </summary>
/// <param name="Cause">The reason for the latest such election.</param>
/// <param name="Start">No record below this offset is lost. None if the leader could not report it.</param>
internal sealed record PossibleLoss(LossCause Cause, Offset Start)
{
    /// <summary>Returns this loss with the offsets of both, so that an earlier one hides no cause.</summary>
    public PossibleLoss With(PossibleLoss? earlier) =>
        earlier?.Start == Offset.Zero || (Start != Offset.Zero && earlier?.Start <= Start)
            ? this with { Start = earlier!.Start }
            : this;
}

/// <summary>Why a partition may have lost records. The metadata log stores these numbers.</summary>
internal enum LossCause : sbyte
{
    /// <summary>Each complete replica has restarted without the records that it had not synced.</summary>
    Restart = 1,

    /// <summary>A setting or an operator has let a replica lead that is not known to be the best.</summary>
    UncleanElection = 2,

    /// <summary>An operator has given up all replicas, so that the partition began empty.</summary>
    NoReplica = 3,
}
