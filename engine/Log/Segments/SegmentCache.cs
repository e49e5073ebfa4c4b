using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Segments of all logs of one log directory that are open though nobody holds them just now. There are only
/// so many descriptors, and so much memory for indexes: the longest unused give way, and all of them when the
/// disk is short of descriptors.
/// </summary>
internal sealed class SegmentCache(IDisk disk) : IWork
{
    private readonly LinkedList<Segment> _idle = new();    // longest unused first
    private long _idleIndexBytes;

    /// <summary>Segments that are open and held by nobody.</summary>
    public int IdleCount => _idle.Count;

    /// <summary>One more needs the segment's file. It may have to be loaded first.</summary>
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

    /// <summary>The disk is short of descriptors.</summary>
    public void Run(long token)
    {
        while (_idle.Count > 0)
        {
            CloseLongest();
        }
    }

    /// <summary>The segment is no longer part of its log.</summary>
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

/// <summary>One reader's hold on a segment's file: it stays open whatever becomes of the log.</summary>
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
