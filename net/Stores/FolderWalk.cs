using System;
using System.Collections.Generic;
using System.IO;
using System.IO.Enumeration;
using System.Threading;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// Lists one page of a folder store. A page's token is the name of the last entry before it. Names that are
/// neither keys nor uploads are skipped, such as lost+found.
/// </summary>
internal sealed class FolderWalk(
    FolderTree tree, StoreAccess access, StoreEntryKind kind, string? after, CancellationToken cancel)
{
    private readonly List<StoreEntry> _entries = [];
    private string? _last;

    private bool IsFull => _entries.Count == access.PageEntries;

    public StoreListing List(string folder)
    {
        Visit(folder);
        return new StoreListing(StoreResult.Ok, _entries, IsFull ? _last : null);
    }

    private void Visit(string folder)
    {
        var names = NamesIn(folder);
        if (names.Count == 0 && access.MaintainsFolder)
        {
            tree.Prune(folder);    // a crash can leave an empty folder
        }
        for (var i = 0; i < names.Count && !IsFull; i++)
        {
            cancel.ThrowIfCancellationRequested();
            var name = folder + names[i];
            var isAhead = string.CompareOrdinal(name, after) > 0;
            if (kind != StoreEntryKind.Folders && ObjectKeys.IsFolder(name))
            {
                if (isAhead || after!.StartsWith(name, StringComparison.Ordinal))
                {
                    Visit(name);
                }
            }
            else if (isAhead && EntryOf(name) is { } entry)
            {
                _entries.Add(entry);
                _last = name;
            }
        }
    }

    /// <summary>A directory's name ends with '/', so that the walk meets keys in ordinal order.</summary>
    private List<string> NamesIn(string folder)
    {
        try
        {
            var names = new List<string>(new FileSystemEnumerable<string>(
                tree.PathOf(folder),
                static (ref entry) => string.Concat(entry.FileName, entry.IsDirectory ? "/" : ""),
                new EnumerationOptions { IgnoreInaccessible = false, AttributesToSkip = default }));
            names.Sort(StringComparer.Ordinal);
            return names;
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    private StoreEntry? EntryOf(string name) => kind switch
    {
        StoreEntryKind.Folders when ObjectKeys.IsFolder(name) => new StoreEntry(name),
        StoreEntryKind.Objects when ObjectKeys.IsKey(name) => ObjectOf(name),
        StoreEntryKind.Uploads when name.TrimEnd('/').Split(FolderFiles.UploadSeparator) is [var key, var id]
            && ObjectKeys.IsKey(key) && FolderFiles.IsId(id) => new StoreEntry(key, UploadId: id),
        _ => null,
    };

    private StoreEntry? ObjectOf(string key)
    {
        try
        {
            return new StoreEntry(key, new FileInfo(tree.PathOf(key)).Length);
        }
        catch (IOException error) when (FolderTree.IsMissing(error))
        {
            return null;
        }
    }
}
