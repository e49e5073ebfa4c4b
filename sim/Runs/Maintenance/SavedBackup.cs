using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Backups;
using Testbed.Node.Controller;
using Testbed.Node.Settings;
using Testbed.Sim.Oracles;

namespace Testbed.Sim.Runs;

/// <summary>A backup of a running cluster, with an independent reading of its objects.</summary>
/// <param name="Manifest">The backup.</param>
/// <param name="Bucket">The objects of its store.</param>
/// <param name="Images">Each state of the cluster's metadata from the start of its job to its end.</param>
internal sealed record SavedBackup(BackupManifest Manifest, SimBucket Bucket, List<MetadataImage> Images)
{
    private readonly BufferPool _buffers = new(0, poison: false);

    /// <summary>The settings files of the brokers; none unless all ran throughout the job.</summary>
    public List<SettingValues> Files { get; init; } = [];

    public List<DiskBatch> BatchesOf(SavedPartition saved) =>
        [.. saved.Pieces.SelectMany(it => Read(BytesOf(it.Range)))];

    public byte[] BytesOf(StoredRange range) => Bucket.Objects[range.Key][range.Position..range.End];

    /// <summary>Reads the batches of a segment's file.</summary>
    public List<DiskBatch> Read(byte[] bytes)
    {
        var file = new FileNode(0);
        file.Write(0, bytes);
        return new DiskSegment(Offset.Zero, file, _buffers).ReadOn().Batches;
    }
}
