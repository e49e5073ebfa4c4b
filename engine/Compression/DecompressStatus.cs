namespace Testbed.Compression;

/// <summary>The result of decompressing untrusted input.</summary>
public enum DecompressStatus
{
    Ok = 0,

    /// <summary>The stream is damaged, truncated, or followed by extra bytes.</summary>
    Corrupt,

    /// <summary>The decompressed size exceeds the caller's limit.</summary>
    TooLarge,

    /// <summary>The codec id is unknown.</summary>
    Unavailable,
}
