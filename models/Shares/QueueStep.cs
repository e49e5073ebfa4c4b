namespace Testbed.Models.Shares;

/// <summary>A step of <see cref="QueueSpecification"/>.</summary>
internal readonly record struct QueueStep(QueueStepKind Kind, int Leader, int Member = 0, int Offset = 0)
{
    public override string ToString() => $"leader {Leader}: {Kind}"
        + (Member > 0 ? $", member {Member}" : "")
        + (Kind <= QueueStepKind.Release ? $", offset {Offset}" : "");
}

/// <summary>The events of a share partition. A rejection has the same effect as an acceptance.</summary>
internal enum QueueStepKind
{
    Deliver,
    Accept,
    Release,
    CloseSession,
    ExpireLocks,
    DeleteFirstRecord,
    Load,
    BeginWrite,
    StoreWrite,
    EndWrite,
    GiveUpWrite,
    StoreLateWrite,
}

/// <summary>The rules that a test can break, one at a time.</summary>
internal enum QueueMistake
{
    None,
    DeliversLockedRecords,
    DeliversBeforeReleaseIsStored,
    AcceptsFromAnyMember,
    ConfirmsBeforeWrite,
    ForgetsFailedWrite,
    LoadDoesNotFence,
    LastWriteWins,
    IgnoresLimit,
    ArchivesEarly,
}
