using System;
using System.Buffers;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using Microsoft.Win32.SafeHandles;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// Carries out one operation on the files of a folder store, and blocks. Data passes through a buffer,
/// because a hanging system call must not hold the engine's memory.
/// <code>
/// KEY                 an object
/// KEY~ID              the temporary file of a Put; it is listed as an upload
/// KEY~ID/NUMBER-TAG   a part of a multipart upload; each attempt has its own tag
/// KEY~ID/joined-ID    the temporary file of CompleteUpload
/// </code>
/// </summary>
internal sealed class FolderFiles(FolderTree tree, CancellationToken cancel)
{
    public const char UploadSeparator = '~';

    private const string Aborted = "an upload was aborted, or a file is in the place of its folder";
    private const string MissingPart = "an upload lacks one of its parts";

    public static bool IsId(string text) => text.Length == 16 && text.All(char.IsAsciiHexDigitLower);

    public StoreResult Put(string key, LentMemory content)
    {
        var folder = FolderTree.FolderOf(key);
        var temporary = PathOf(new StoreUpload(key, FolderTree.NewId()));
        try
        {
            tree.Create(folder, () => Open(temporary, FileMode.CreateNew).Dispose());
            Write(temporary, FileMode.Open, file => Append(file, content));
            Publish(temporary, key);
            return StoreResult.Ok;
        }
        catch (Exception error)
        {
            TryDelete(temporary);
            tree.Prune(folder);
            if (FolderTree.IsMissing(error))
            {
                return StoreResult.Failed(Aborted);
            }
            throw;
        }
    }

    public StoreResult Read(string key, long offset, LentMemory into)
    {
        using var file = TryOpen(tree.PathOf(key));
        if (file is null)
        {
            return StoreResult.NotFound;
        }
        var total = 0;
        Pump(
            buffer => RandomAccess.Read(
                file, buffer.AsSpan(0, Math.Min(buffer.Length, into.Length - total)), offset + total),
            chunk =>
            {
                into.CopyFrom(total, chunk.Span);
                total += chunk.Length;
            });
        return StoreResult.Ok with { Count = total };
    }

    public StoreResult Delete(string key)
    {
        var path = tree.PathOf(key);
        return Remove(key, () =>
        {
            if (!Directory.Exists(path))
            {
                File.Delete(path);
            }
        });
    }

    public StoreResult BeginUpload(string key)
    {
        var upload = new StoreUpload(key, FolderTree.NewId());
        tree.Create(FolderTree.FolderOf(key), () => Directory.CreateDirectory(PathOf(upload)));
        return StoreResult.Ok with { Tag = upload.Id };
    }

    public StoreResult PutPart(StoreUpload upload, int number, LentMemory content)
    {
        var tag = FolderTree.NewId();
        return AddTo(upload, $"{number}-{tag}", path =>
        {
            Write(path, FileMode.CreateNew, file => Append(file, content));
            return StoreResult.Ok with { Tag = tag };
        });
    }

    public StoreResult CompleteUpload(StoreUpload upload, IReadOnlyList<string> tags)
    {
        var result = !tags.All(IsId)
            ? StoreResult.Failed(MissingPart)
            : AddTo(upload, $"joined-{FolderTree.NewId()}", path =>
            {
                Write(path, FileMode.CreateNew, file => Join(file, upload, tags));
                Publish(path, upload.Key);
                return StoreResult.Ok;
            });
        return result.IsOk ? AbortUpload(upload) : result;
    }

    public StoreResult AbortUpload(StoreUpload upload) =>
        !IsId(upload.Id) ? StoreResult.Ok : Remove(upload.Key, () =>
        {
            var path = PathOf(upload);
            if (Directory.Exists(path))
            {
                Directory.Delete(path, recursive: true);
            }
            else
            {
                File.Delete(path);
            }
        });

    private static SafeFileHandle Open(string path, FileMode mode, FileAccess access = FileAccess.Write) =>
        File.OpenHandle(path, mode, access, FileShare.ReadWrite | FileShare.Delete);

    private static SafeFileHandle? TryOpen(string path)
    {
        try
        {
            return Open(path, FileMode.Open, FileAccess.Read);
        }
        catch (Exception error) when (FolderTree.IsMissing(error) || Directory.Exists(path))
        {
            return null;
        }
    }

    private static void TryDelete(string path)
    {
        try
        {
            File.Delete(path);
        }
        catch (Exception error) when (DiskFailures.IsFailure(error))
        {
            // The file stays in the list of uploads.
        }
    }

    private static void Write(string path, FileMode mode, Action<SafeFileHandle> write)
    {
        using var file = Open(path, mode);
        write(file);
        if (OperatingSystem.IsLinux())
        {
            LinuxFiles.SyncData(file);
        }
        else
        {
            RandomAccess.FlushToDisk(file);
        }
    }

    private string PathOf(StoreUpload upload) => tree.PathOf($"{upload.Key}{UploadSeparator}{upload.Id}");

    /// <summary>Writes a new file into the directory of an upload, and removes it after a failure.</summary>
    private StoreResult AddTo(StoreUpload upload, string name, Func<string, StoreResult> write)
    {
        if (!IsId(upload.Id))
        {
            return StoreResult.NotFound;
        }
        var path = Path.Join(PathOf(upload), name);
        try
        {
            return write(path);
        }
        catch (Exception error)
        {
            TryDelete(path);
            if (FolderTree.IsMissing(error))
            {
                return Directory.Exists(PathOf(upload))
                    ? StoreResult.Failed(MissingPart)
                    : StoreResult.NotFound;
            }
            throw;
        }
    }

    private StoreResult Remove(string key, Action remove)
    {
        try
        {
            FolderTree.RepeatWhileInUse(remove);
        }
        catch (IOException error) when (FolderTree.IsMissing(error))
        {
            // An earlier attempt may have ended before the next steps.
        }
        var folder = FolderTree.FolderOf(key);
        tree.Prune(folder);
        tree.SyncUpward(folder);
        return StoreResult.Ok;
    }

    private void Publish(string temporary, string key)
    {
        FolderTree.RepeatWhileInUse(() =>
        {
            cancel.ThrowIfCancellationRequested();
            File.Move(temporary, tree.PathOf(key), overwrite: true);
        });
        tree.SyncUpward(FolderTree.FolderOf(key));
    }

    private void Append(SafeFileHandle file, LentMemory content)
    {
        var position = 0;
        Pump(
            buffer => content.CopyTo(position, buffer),
            chunk =>
            {
                RandomAccess.Write(file, chunk.Span, position);
                position += chunk.Length;
            });
    }

    private void Join(SafeFileHandle file, StoreUpload upload, IReadOnlyList<string> tags)
    {
        long position = 0;
        for (var i = 0; i < tags.Count; i++)
        {
            var path = Path.Join(PathOf(upload), $"{i + 1}-{tags[i]}");
            using var part = Open(path, FileMode.Open, FileAccess.Read);
            var start = position;
            Pump(
                buffer => RandomAccess.Read(part, buffer, position - start),
                chunk =>
                {
                    RandomAccess.Write(file, chunk.Span, position);
                    position += chunk.Length;
                });
        }
    }

    /// <summary>Passes chunks on until <paramref name="read"/> returns 0.</summary>
    private void Pump(Func<byte[], int> read, Action<ReadOnlyMemory<byte>> write)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(NetLimits.FolderChunkBytes);
        try
        {
            while (read(buffer) is > 0 and var count)
            {
                cancel.ThrowIfCancellationRequested();
                write(buffer.AsMemory(0, count));
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }
}
