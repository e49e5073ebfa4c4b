using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Sim;

namespace Testbed.Testing.Simulation.Protocols;

/// <summary>The named values of one start of a node, in a file on its simulated disk.</summary>
/// <remarks>
/// The values themselves stay in a list that outlives crashes. Each write appends the value's index and a
/// checksum to the file, so the disk alone decides which writes survive. After a crash, the file counts up to
/// its first broken entry.
/// </remarks>
/// <param name="shard">The start of the node.</param>
/// <param name="written">All values that any start of the node has written.</param>
internal sealed class ValueFile(SimShard shard, List<(string Name, object? Value)> written)
{
    public const string Path = ".values";

    private const int EntryBytes = 8;

    private readonly Dictionary<string, object?> _values = [];
    private readonly List<Action> _afterOpen = [];
    private readonly IDisk _disk = shard.Disks[0];
    private IFile? _file;
    private long _length;

    /// <summary>Reads the file, and makes durable what a kill has left in the page cache.</summary>
    public async EngineTask Recover()
    {
        var file = (await _disk.Open(Path, OpenMode.OpenOrCreate)).File!;
        var bytes = new byte[file.Length];
        await _disk.Read(file, 0, bytes);
        while (_length + EntryBytes <= bytes.Length && IndexIn(bytes.AsSpan((int)_length)) is { } index)
        {
            _values[written[index].Name] = written[index].Value;
            _length += EntryBytes;
        }
        await _disk.Truncate(file, _length);
        await _disk.Sync(file);
        await _disk.SyncDirectory("");
        _file = file;
    }

    public object? Read(string name) => _values.GetValueOrDefault(name);

    public void Write(string name, object? value)
    {
        var entry = new byte[EntryBytes];
        BinaryPrimitives.WriteInt32LittleEndian(entry, written.Count);
        BinaryPrimitives.WriteUInt32LittleEndian(entry.AsSpan(sizeof(int)), ChecksumOf(entry));
        written.Add((name, _values[name] = value));
        var offset = _length;
        _length += EntryBytes;
        WhenOpen(() => _ = _disk.Write(_file!, offset, [entry]));
    }

    public async EngineTask Sync()
    {
        var submitted = new EngineOp<EngineOp<IoResult>>(shard);
        WhenOpen(() => submitted.Complete(_disk.Sync(_file!)));
        await await submitted;
    }

    private static uint ChecksumOf(ReadOnlySpan<byte> entry) => Crc32C.Append(0, entry[..sizeof(int)]);

    private static int? IndexIn(ReadOnlySpan<byte> entry) =>
        BinaryPrimitives.ReadUInt32LittleEndian(entry[sizeof(int)..]) == ChecksumOf(entry)
        && BinaryPrimitives.ReadInt32LittleEndian(entry) is >= 0 and var index
            ? index
            : null;

    /// <summary>The first use creates the file, so that a node without values starts at once.</summary>
    private void WhenOpen(Action use)
    {
        if (!shard.IsAlive)
        {
            return;
        }
        if (_file is not null)
        {
            use();
            return;
        }
        _afterOpen.Add(use);
        if (_afterOpen.Count == 1)
        {
            _ = Create();
        }
    }

    private async EngineTask Create()
    {
        var file = (await _disk.Open(Path, OpenMode.OpenOrCreate)).File!;
        await _disk.SyncDirectory("");
        _file = file;
        _afterOpen.ForEach(static use => use());
    }
}
