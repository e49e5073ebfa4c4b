using Testbed.Foundation;
using Testbed.Sim.Formats;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Tracks how far one replica's log is synced, or written if its topic does not require syncs.
/// </summary>
internal sealed class StoredLog(SimNode node, string name, bool isSynced)
{
    /// <summary>The longest time that a response may be in flight, in simulated milliseconds.</summary>
    private const long ResponseMsMax = 30_000;

    private LogWalk _walk = new(node, name, isSynced);
    private long _directoryId;
    private Offset _writtenEnd;
    private Offset _truncatingTo;

    // Until _lostUntil, responses in flight may still refer to lost records below this offset.
    private (Offset End, Instant Until, int CacheLossCount) _killed;    // its volume may be detached next
    private Offset _lostEnd;
    private Instant _lostUntil;

    public bool IsSynced => isSynced;

    public Offset End => _walk.End;

    public bool Reaches(Offset offset, Instant now) =>
        offset < _truncatingTo || (offset < _lostEnd && now < _lostUntil) || _walk.Reaches(offset)
        || (offset < _killed.End && now < _killed.Until && CacheLossCount > _killed.CacheLossCount);

    /// <summary>
    /// A target inside a batch removes records below it too. The replica serves no reads until that is done.
    /// </summary>
    public void OnTruncating(Offset target) => _truncatingTo = target;

    /// <summary>
    /// Notes the written end offset that the node reports. After a legal loss, such as a power cut without
    /// syncs, records below this offset count as stored while responses may be in flight.
    /// </summary>
    public void OnWritten(Offset end) => _writtenEnd = end;

    /// <summary>
    /// Restarts the scan, because the files may be truncated or belong to a recreated topic.
    /// </summary>
    public void OnOpened(Instant now)
    {
        (_walk, _truncatingTo) = (new LogWalk(node, name, isSynced), Offset.Zero);
        var directoryId = StoredLogLocation.Find(node, name)?.Directory.Id ?? 0;
        if (_directoryId != 0 && directoryId != _directoryId)
        {
            Lose(now);
        }
        _directoryId = directoryId;
    }

    public void OnCrash(CrashKind kind, Instant now)
    {
        _walk = new LogWalk(node, name, isSynced);
        if (kind == CrashKind.PowerCut && !isSynced)
        {
            Lose(now);
        }
        else if (!isSynced)
        {
            _killed = (_writtenEnd, now.PlusMs(ResponseMsMax), CacheLossCount);
        }
    }

    private int CacheLossCount => StoredLogLocation.Find(node, name)?.Disk.CacheLossCount ?? 0;

    private void Lose(Instant now)
    {
        _lostEnd = now < _lostUntil ? Offset.Max(_lostEnd, _writtenEnd) : _writtenEnd;
        _lostUntil = now.PlusMs(ResponseMsMax);
    }
}
