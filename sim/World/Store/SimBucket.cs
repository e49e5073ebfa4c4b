using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// The contents of the simulated object store. Each method takes effect at once; <see cref="SimStore"/> adds
/// the delays and the faults.
/// </summary>
internal sealed class SimBucket
{
    private SortedDictionary<string, byte[]> _objects = new(StringComparer.Ordinal);
    private SortedDictionary<string, SortedDictionary<int, byte[]>> _uploads =
        new(StringComparer.Ordinal);    // by key and id, with a space between them
    private long _uploadCount;

    /// <summary>The most entries of one page of a listing.</summary>
    public int PageSize { get; set; } = 1_000;

    /// <summary>Called after an object was stored or deleted, with its key.</summary>
    public Action<string>? Changed { get; set; }

    public IReadOnlyDictionary<string, byte[]> Objects => _objects;

    public IEnumerable<string> Keys => _objects.Keys;

    public IEnumerable<string> UploadKeys => _uploads.Keys.Select(static it => it.Split(' ')[0]);

    public IEnumerable<string> KeysIn(string folder) => _objects.Keys.Where(key => IsIn(key, folder));

    /// <summary>Takes the contents of another run's store, without calling <see cref="Changed"/>.</summary>
    public void ReplaceWith(SimBucket other) =>
        (_objects, _uploads, _uploadCount) = (other._objects, other._uploads, other._uploadCount);

    /// <summary>Returns a copy of the objects, without unfinished uploads.</summary>
    public SimBucket Copy() => new() { _objects = new(_objects, StringComparer.Ordinal) };

    public StoreResult Put(string key, byte[] content)
    {
        _objects[key] = content;
        Changed?.Invoke(key);
        return StoreResult.Ok;
    }

    public StoreResult Delete(string key)
    {
        if (_objects.Remove(key))
        {
            Changed?.Invoke(key);
        }
        return StoreResult.Ok;
    }

    public StoreListing List(StoreEntryKind kind, string folder, string? page)
    {
        var names = kind switch
        {
            StoreEntryKind.Objects => KeysIn(folder),
            StoreEntryKind.Uploads => _uploads.Keys.Where(key => IsIn(key, folder)),
            _ => KeysIn(folder).Select(key => key[..(key.IndexOf('/', folder.Length) + 1)])
                .Where(static key => key.Length > 0).Distinct(),
        };
        var rest = names.Where(name => string.CompareOrdinal(name, page) > 0).Take(PageSize + 1).ToList();
        var entries = rest.Take(PageSize).Select(name => kind switch
        {
            StoreEntryKind.Objects => new StoreEntry(name, _objects[name].Length),
            StoreEntryKind.Uploads => new StoreEntry(name.Split(' ')[0], 0, name.Split(' ')[1]),
            _ => new StoreEntry(name),
        });
        return new(StoreResult.Ok, [.. entries], rest.Count > PageSize ? rest[PageSize - 1] : null);
    }

    public StoreResult BeginUpload(string key)
    {
        var upload = new StoreUpload(key, $"{++_uploadCount}");
        _uploads.Add(NameOf(upload), []);
        return StoreResult.Ok with { Tag = upload.Id };
    }

    public StoreResult PutPart(StoreUpload upload, int number, byte[] content)
    {
        if (!_uploads.TryGetValue(NameOf(upload), out var parts))
        {
            return StoreResult.NotFound;
        }
        parts[number] = content;
        return StoreResult.Ok with { Tag = TagOf(content) };
    }

    public StoreResult CompleteUpload(StoreUpload upload, IReadOnlyList<string> tags)
    {
        if (!_uploads.TryGetValue(NameOf(upload), out var parts))
        {
            return StoreResult.NotFound;
        }
        var wanted = parts.Values.Take(tags.Count).ToList();
        if (!wanted.Select(TagOf).SequenceEqual(tags))
        {
            return StoreResult.Failed("the upload has other parts");
        }
        _uploads.Remove(NameOf(upload));
        return Put(upload.Key, [.. wanted.SelectMany(static part => part)]);
    }

    public StoreResult AbortUpload(StoreUpload upload)
    {
        _uploads.Remove(NameOf(upload));
        return StoreResult.Ok;
    }

    private static bool IsIn(string key, string folder) => key.StartsWith(folder, StringComparison.Ordinal);

    private static string NameOf(StoreUpload upload) => $"{upload.Key} {upload.Id}";

    private static string TagOf(byte[] part) => $"{Crc32C.Of(part)}";
}
