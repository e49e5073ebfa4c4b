using System;
using Testbed.Foundation;

namespace Testbed.Sim.Oracles;

/// <summary>Computes a batch's checksum from the bytes in its segment file.</summary>
internal sealed class StoredSum
{
    private byte[] _bytes = new byte[16 * 1024];

    public uint Of(FileNode file, long position, in BatchHeader batch)
    {
        if (batch.SizeBytes > _bytes.Length)
        {
            _bytes = new byte[batch.SizeBytes * 2];
        }
        var bytes = _bytes.AsSpan(0, batch.SizeBytes);
        file.Read(position, bytes);
        return Crc32C.Of(bytes[BatchHeader.CrcStart..]);
    }
}
