using System;

namespace Testbed.Net;

/// <summary>The full collections of a heap.</summary>
internal interface IGarbageCollector
{
    /// <summary>The size of all objects, including garbage.</summary>
    long UsedBytes { get; }

    /// <summary>The last full collection that has ended. Later collections have higher numbers.</summary>
    (long Number, long LiveBytes) Last { get; }

    /// <summary>Begins a full collection. It may block even if it need not.</summary>
    void Collect(bool isBlocking);
}

/// <summary>The garbage collector of this process.</summary>
internal sealed class GarbageCollector : IGarbageCollector
{
    public long UsedBytes => GC.GetTotalMemory(forceFullCollection: false);

    public (long Number, long LiveBytes) Last
    {
        get
        {
            var background = GC.GetGCMemoryInfo(GCKind.Background);
            var blocking = GC.GetGCMemoryInfo(GCKind.FullBlocking);
            var last = background.Index > blocking.Index ? background : blocking;
            return (last.Index, last.PromotedBytes);    // a full collection promotes all that is alive
        }
    }

    public void Collect(bool isBlocking) => GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, isBlocking);
}
