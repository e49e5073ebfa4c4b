using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// An LRU cache of the open but unpinned segments of one log directory. Limits their file descriptors and
/// index memory. Closes all of them when the disk runs out of file descriptors.
/// </summary>
internal sealed class SegmentCache(IDisk disk) : IWork
{
    private readonly LinkedList<Segment> _idle = new();    // least recently used first
    private long _idleIndexBytes;

    /// <summary>The number of segments that are open but not pinned.</summary>
    public int IdleCount => _idle.Count;

    /// <summary>Pins a segment, so that its file is not closed. Does not load the segment.</summary>
    public void Hold(Segment segment)
    {
        segment.Holders++;
        if (segment.IdlePlace is not null)
        {
            TakeOut(segment);
        }
    }

    public void LetGo(Segment segment)
    {
        Invariant.Assert(segment.Holders > 0);
        segment.Holders--;
        if (segment.Holders > 0 || segment.File is null)
        {
            return;
        }
        if (segment.IsRetired)
        {
            Close(segment);
            return;
        }
        segment.IdlePlace = _idle.AddLast(segment);
        _idleIndexBytes += segment.IndexBytes;
        while (_idle.Count > Limits.IdleSegments || _idleIndexBytes > Limits.IdleIndexMaxBytes)
        {
            CloseLongest();
        }
    }

    /// <summary>Closes all unpinned segments. The disk calls this when it needs file descriptors.</summary>
    public void Run(long token)
    {
        while (_idle.Count > 0)
        {
            CloseLongest();
        }
    }

    /// <summary>Closes a segment that was removed from its log, as soon as it is not pinned.</summary>
    public void Retire(Segment segment)
    {
        segment.IsRetired = true;
        if (segment.IdlePlace is not null)
        {
            TakeOut(segment);
        }
        if (segment.Holders == 0 && segment.File is not null)
        {
            Close(segment);
        }
    }

    private void CloseLongest()
    {
        var longest = _idle.First!.Value;
        TakeOut(longest);
        Close(longest);
    }

    private void TakeOut(Segment segment)
    {
        _idle.Remove(segment.IdlePlace!);
        segment.IdlePlace = null;
        _idleIndexBytes -= segment.IndexBytes;
    }

    private void Close(Segment segment)
    {
        disk.Close(segment.File!);
        segment.Unload();
    }
}

/// <summary>Pins a segment for one reader. Its file stays open even if the log removes the segment.</summary>
public sealed class SegmentHold
{
    private readonly SegmentCache _cache;
    private readonly Segment _segment;
    private bool _isReleased;

    internal SegmentHold(SegmentCache cache, Segment segment)
    {
        _cache = cache;
        _segment = segment;
        cache.Hold(segment);
    }

    public void Release()
    {
        Invariant.Assert(!_isReleased);
        _isReleased = true;
        _cache.LetGo(_segment);
    }
}
