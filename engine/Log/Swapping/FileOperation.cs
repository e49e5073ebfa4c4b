namespace Testbed.Log;

/// <summary>A delete, rename or sync to perform in a partition's directory.</summary>
/// <param name="Kind">The kind of operation.</param>
/// <param name="Name">The file name, or empty for a directory sync.</param>
/// <param name="To">The new name for a rename, otherwise empty.</param>
/// <param name="MayBeMissing">Whether a missing file counts as success.</param>
public readonly record struct FileOperation(
    FileOperationKind Kind, string Name, string To, bool MayBeMissing)
{
    public static FileOperation SyncNames { get; } = new(FileOperationKind.SyncNames, "", "", false);

    public static FileOperation Delete(PartitionFile file) =>
        new(FileOperationKind.Delete, file.Name, "", MayBeMissing: true);

    public static FileOperation Move(PartitionFile file, PartitionFileStage to, bool mayBeMissing = false) =>
        new(FileOperationKind.Rename, file.Name, file.In(to).Name, mayBeMissing);
}
