using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;

namespace Testbed.Maintenance.Backups;

/// <summary>Stores bytes in the background. It joins small ranges, and gives a large one an object.</summary>
internal sealed class PackWriter(BackupWriter writer)
{
    /// <summary>A range below this size shares its object.</summary>
    public const int SmallBytes = 1024 * 1024;

    private const int PackBytes = 4 * SmallBytes;
    private const int PutsAtOnce = 4;

    private readonly WaitList _putEnded = new(writer.Store.Objects.Shard);
    private readonly SortedSet<long> _running = [];    // the numbers of the puts
    private readonly Dictionary<string, int> _sizes = new(StringComparer.Ordinal);
    private readonly List<ReadOnlyMemory<byte>> _held = [];
    private string _heldKey = "";
    private int _heldBytes;
    private long _putCount;
    private MaintenanceException? _failure;

    public static ReadOnlyMemory<byte> Join(List<ReadOnlyMemory<byte>> parts, int sizeBytes)
    {
        if (parts is [var only])
        {
            return only;
        }
        var (content, position) = (new byte[sizeBytes], 0);
        foreach (var part in parts)
        {
            part.CopyTo(content.AsMemory(position));
            position += part.Length;
        }
        Invariant.Assert(position == sizeBytes);
        return content;
    }

    /// <summary>Returns the size of an object of this run or of an earlier one.</summary>
    public long SizeOf(string key) => _sizes.TryGetValue(key, out var size) ? size : writer.Store.SizeOf(key);

    /// <summary>Returns the place that the bytes have after the next <see cref="Flush"/>.</summary>
    public StoredRange Add(ReadOnlyMemory<byte> content, uint crc)
    {
        if (content.Length >= SmallBytes)
        {
            return AddAlone(content, crc);
        }
        _heldKey = _held is [] ? writer.NewKey(BackupKeys.Packs) : _heldKey;
        var range = new StoredRange(_heldKey, _heldBytes, content.Length, crc);
        _held.Add(content.ToArray());    // a slice would keep a whole response or pack in memory
        _heldBytes += content.Length;
        if (_heldBytes >= PackBytes)
        {
            Seal();
        }
        return range;
    }

    /// <summary>The same for bytes that must not share their object.</summary>
    public StoredRange AddAlone(ReadOnlyMemory<byte> content, uint crc)
    {
        var range = new StoredRange(writer.NewKey(BackupKeys.Packs), 0, content.Length, crc);
        _ = Put(range.Key, content);
        return range;
    }

    /// <summary>Ends the pack that is being filled, and begins to store it.</summary>
    public void Seal()
    {
        if (_held is [_, ..])
        {
            _ = Put(_heldKey, Join(_held, _heldBytes));
            _held.Clear();
            _heldBytes = 0;
        }
    }

    /// <summary>Waits until the store has caught up, which bounds the memory.</summary>
    public EngineTask AwaitRoom() => Until(() => _running.Count < PutsAtOnce);

    /// <summary>Waits until the store has all that was added before the call.</summary>
    public EngineTask Flush()
    {
        Seal();
        var last = _putCount;
        return Until(() => _running.Count == 0 || _running.Min > last);
    }

    private async EngineTask Until(Func<bool> isReached)
    {
        while (_failure is null && !isReached())
        {
            await _putEnded.Wait(Instant.Never);
        }
        if (_failure is not null)
        {
            throw new MaintenanceException(_failure.Cause, _failure.Message);
        }
    }

    private async EngineTask Put(string key, ReadOnlyMemory<byte> content)
    {
        var number = ++_putCount;
        _sizes.Add(key, content.Length);
        _running.Add(number);
        try
        {
            await writer.Store.Objects.Put(key, content);
        }
        catch (MaintenanceException error)
        {
            _failure ??= error;
        }
        _running.Remove(number);
        _putEnded.WakeAll();
    }
}
