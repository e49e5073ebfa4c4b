namespace Testbed.Node.Quorum;

/// <summary>A snapshot being fetched. The bytes before <paramref name="Position"/> have arrived.</summary>
internal readonly record struct SnapshotDownload(SnapshotId Snapshot, long Position)
{
    public bool IsContinuedBy(FetchSnapshotAnswer answer) =>
        answer.Snapshot == Snapshot && answer.Position == Position && !answer.Bytes.IsEmpty;
}
