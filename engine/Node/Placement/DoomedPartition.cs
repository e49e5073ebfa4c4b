using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Node.Placement;

/// <summary>
/// A removed partition whose files are kept until running reads finish. <paramref name="Directory"/> is null
/// if the rename failed; the files are then not deleted.
/// </summary>
public sealed record DoomedPartition(IDisk Disk, string? Directory, PartitionLog Log);
