namespace Testbed.Compression;

/// <summary>
/// The compression type of a record batch, as stored in the three lowest bits of its attributes. The values 5
/// to 7 are unassigned.
/// </summary>
public enum CompressionCodec
{
    None = 0,
    Gzip = 1,
    Snappy = 2,
    Lz4 = 3,
    Zstd = 4,
}
