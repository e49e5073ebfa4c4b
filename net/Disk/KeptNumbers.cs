using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.IO;
using System.Text;
using Microsoft.Win32.SafeHandles;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// Stores named numbers in a file in the log directory, so that they survive a process crash. The broker
/// stores log end offsets here, to detect at the next start that a log has lost records. Each fixed-size row
/// holds a number followed by its name. Rows are written to the page cache on the shard thread and never
/// synced. Nothing is stored while the disk is slow or if the file is unusable. A file that another program
/// has overwritten is replaced with a new, empty file.
/// </summary>
internal sealed class KeptNumbers : IDisposable
{
    /// <summary><see cref="FileDisk"/> omits this file from directory listings.</summary>
    public const string FileName = ".kept-numbers";

    private const int NumberBytes = 8;
    private const int RowBytes = 512;
    private const FileShare Anyone = FileShare.ReadWrite | FileShare.Delete;

    private readonly FileDisk _disk;
    private readonly Dictionary<string, (int Row, long Number)> _before = new(StringComparer.Ordinal);
    private readonly Stack<int> _free = new();
    private SafeFileHandle? _file;
    private int _rows;

    public KeptNumbers(FileDisk disk)
    {
        _disk = disk;
        try
        {
            var path = Path.Combine(disk.Name, FileName);
            if (FilesIdentity.IsCopiedInto(path))
            {
                // Create the new file while the old file exists, so that it gets a different inode. The
                // changed inode tells the broker that the directory was restored from a copy.
                var other = path + ".new";
                File.Create(other).Dispose();
                File.Move(other, path, overwrite: true);
            }
            _file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, Anyone);
            Read(_file);
        }
        catch (Exception error) when (DiskFailures.IsFailure(error))
        {
            Disable();
        }
    }

    public IKeptNumber Keep(string name)
    {
        Span<byte> row = stackalloc byte[RowBytes];
        row.Clear();
        var isNew = !_before.Remove(name, out var before);
        if (isNew)
        {
            before = (_free.TryPop(out var free) ? free : _rows++, -1);
            BinaryPrimitives.WriteInt64LittleEndian(row, -1);
            Encoding.UTF8.GetBytes(name, row[NumberBytes..]);
            Write(before.Row, row);
        }
        return new Number(this, before.Row, before.Number);
    }

    public void Dispose() => _file?.Dispose();

    private void Read(SafeFileHandle file)
    {
        var rows = new byte[RandomAccess.GetLength(file)];
        RandomAccess.Read(file, rows, 0);
        _rows = rows.Length / RowBytes;
        for (var row = 0; row < _rows; row++)
        {
            var bytes = rows.AsSpan(row * RowBytes, RowBytes);
            var name = Encoding.UTF8.GetString(bytes[NumberBytes..].TrimEnd((byte)0));
            var number = BinaryPrimitives.ReadInt64LittleEndian(bytes);
            if (name.Length == 0 || !_before.TryAdd(name, (row, number)))
            {
                _free.Push(row);
            }
        }
    }

    private void Write(int row, ReadOnlySpan<byte> bytes)
    {
        if (_file is null || _disk.IsBusy)
        {
            return;
        }
        try
        {
            RandomAccess.Write(_file, bytes, (long)row * RowBytes);
        }
        catch (Exception error) when (DiskFailures.IsFailure(error))
        {
            Disable();
        }
    }

    private void Disable()
    {
        _file?.Dispose();
        _file = null;
    }

    private sealed class Number(KeptNumbers all, int row, long before) : IKeptNumber
    {
        public long Before => before;

        public void Set(long number)
        {
            Span<byte> bytes = stackalloc byte[NumberBytes];
            BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
            all.Write(row, bytes);
        }

        public void Forget()
        {
            Span<byte> bytes = stackalloc byte[RowBytes];
            bytes.Clear();
            all.Write(row, bytes);
            all._free.Push(row);
        }
    }
}
