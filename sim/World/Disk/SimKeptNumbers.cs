using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// The <see cref="IKeptNumber"/>s of a disk. They survive a process crash. A power cut leaves each with its
/// latest value, or with the one of its last sync.
/// </summary>
internal sealed class SimKeptNumbers
{
    private const int RowBytes = 512;
    private const int NameBytes = RowBytes - (2 * sizeof(long));

    private readonly SortedDictionary<string, (long Number, long Synced)> _live = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, (long Number, long Synced)> _durable =
        new(StringComparer.Ordinal);

    private readonly SortedSet<string> _unsynced = new(StringComparer.Ordinal);    // new, shrunk or forgotten

    public IKeptNumber Keep(SimShard shard, string name) => new Row(this, shard, name);

    /// <summary>Returns the names that a sync which begins now must make durable.</summary>
    public List<string> BeginSync()
    {
        var names = _unsynced.ToList();
        _unsynced.Clear();
        return names;
    }

    public void EndSync(List<string> names) => names.ForEach(name => Copy(name, _live, _durable));

    /// <summary>Makes all numbers durable, as a clean shutdown of the machine does.</summary>
    public void WriteBack() => EndSync(Names());

    public void PowerCut(Prng chance)
    {
        foreach (var name in Names().Where(_ => chance.Chance(1, 2)))
        {
            Copy(name, _durable, _live);
        }
        WriteBack();
        _unsynced.Clear();
    }

    public void Clear()
    {
        _live.Clear();
        _durable.Clear();
        _unsynced.Clear();
    }

    /// <summary>Returns the numbers as a real node's file has them, so that a fault can harm it.</summary>
    public byte[] Bytes()
    {
        var bytes = new byte[_live.Count * RowBytes];
        foreach (var (index, (name, (number, synced))) in _live.Index())
        {
            var row = bytes.AsSpan(index * RowBytes, RowBytes);
            BinaryPrimitives.WriteInt64LittleEndian(row, number);
            Encoding.UTF8.GetBytes(name, row[sizeof(long)..]);
            BinaryPrimitives.WriteInt64LittleEndian(row[^sizeof(long)..], synced);
        }
        return bytes;
    }

    /// <summary>Durably replaces all numbers with the whole rows of such a file.</summary>
    public void Replace(byte[] bytes)
    {
        Clear();
        foreach (var row in bytes.Chunk(RowBytes).Where(static it => it.Length == RowBytes))
        {
            var name = Encoding.UTF8.GetString(row.AsSpan(sizeof(long), NameBytes).TrimEnd((byte)0));
            var synced = BinaryPrimitives.ReadInt64LittleEndian(row.AsSpan(^sizeof(long)));
            _live.TryAdd(name, (BinaryPrimitives.ReadInt64LittleEndian(row), synced));
        }
        WriteBack();
    }

    private static void Copy(
        string name, SortedDictionary<string, (long, long)> from, SortedDictionary<string, (long, long)> to)
    {
        if (from.TryGetValue(name, out var numbers))
        {
            to[name] = numbers;
        }
        else
        {
            to.Remove(name);
        }
    }

    private List<string> Names() =>
        [.. new SortedSet<string>([.. _live.Keys, .. _durable.Keys], StringComparer.Ordinal)];

    private (long Number, long Synced) Of(string name) => _live.GetValueOrDefault(name, (-1, 0));

    private sealed class Row(SimKeptNumbers all, SimShard shard, string name) : IKeptNumber
    {
        public long Before { get; } = all.Of(name).Number;

        public long SyncedBefore { get; } = all.Of(name).Synced;

        public void Set(long number, long synced)
        {
            if (!shard.IsAlive)
            {
                return;
            }
            var old = all.Of(name);
            if (old.Number < 0 || number < old.Number || synced < old.Synced)
            {
                all._unsynced.Add(name);
            }
            all._live[name] = (number, synced);
        }

        public void Forget()
        {
            if (shard.IsAlive)
            {
                all._live.Remove(name);
                all._unsynced.Add(name);
            }
        }
    }
}
