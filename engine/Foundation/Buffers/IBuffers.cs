namespace Testbed.Foundation;

/// <summary>Rents out byte buffers. Each shard has its own instance and never shares it.</summary>
public interface IBuffers
{
    /// <summary>
    /// Rents a buffer of at least <paramref name="sizeBytes"/> bytes, with a reference count of 1 and
    /// undefined contents.
    /// </summary>
    Lease Rent(int sizeBytes);

    /// <summary>The number of buffers rented and not yet released, for detecting leaks.</summary>
    int OutstandingCount { get; }
}
