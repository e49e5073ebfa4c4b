using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Controller;
using Testbed.Wire;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that all nodes have the same metadata image at the same offset. A node may have built its image
/// from log records, from a snapshot, or from both.
/// </summary>
public sealed class MetadataImages
{
    private const string PromiseId = "K7";

    private readonly BufferPool _buffers = new(retainedBytesMax: 1 << 20, poison: false);
    private readonly Dictionary<long, (uint Digest, NodeId Node)> _seen = [];    // by offset

    public void Check(World world, NodeId node, MetadataImage image)
    {
        var (end, digest) = (image.AppliedEnd, DigestOf(image));
        if (!_seen.TryGetValue(end.Value, out var known))
        {
            _seen.Add(end.Value, (digest, node));
        }
        else if (known.Digest != digest && !world.Damage.IsAny)
        {
            var words = $"the metadata image at offset {end} differs from "
                + $"the image of node {known.Node} at the same offset";
            world.Fail(new BrokenPromise(PromiseId, words), node);
        }
    }

    /// <summary>Returns a checksum of the records that would rebuild the image.</summary>
    private uint DigestOf(MetadataImage image)
    {
        var writer = new WireWriter(_buffers);
        foreach (var record in ImageRecords.Of(image))
        {
            MetadataRecordFrame.Write(writer, record, MetadataVersions.Of(record));
        }
        var digest = Crc32C.Of(writer.Written.Span);
        writer.Release();
        return digest;
    }
}
