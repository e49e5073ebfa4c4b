using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Testing.Simulation.Stage;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>Lets a power cut damage the files that the programs of one run have not synced.</summary>
/// <remarks>
/// Programs write real files, so that native SQLite can too. Before a file changes, this class keeps a copy
/// of its synced bytes. A power cut gives both versions to a <see cref="FileNode"/> of the brokers' disk
/// model, and writes back what that leaves. Whenever a change is not understood, the copy is dropped. The
/// file then counts as synced, so a doubt can hide a loss but never invent one. Names are durable at once,
/// because .NET has no call that syncs a directory.
/// </remarks>
internal sealed class UnsyncedFiles
{
    private const int SectorBytes = 512;

    private readonly Dictionary<string, UnsyncedFile> _files = [];    // by real path
    private readonly Dictionary<string, UnsyncedFile> _dropped = [];    // until Track takes them back

    /// <summary>The files that SQLite has open, each with its node, or with 0 for the test.</summary>
    public Func<IEnumerable<(string Path, int Node)>> OpenDatabases { get; set; } = static () => [];

    public static UnsyncedFiles Of(PartSet parts) => parts.Get(static () => new UnsyncedFiles());

    public bool HasAny(int node) => _files.Values.Any(one => one.Node == node);

    /// <summary>Call before any change of the file.</summary>
    public void Drop(string path)
    {
        _dropped.Remove(path);
        if (_files.Remove(path, out var file))
        {
            _dropped[path] = file;
        }
    }

    /// <summary>Call before a change whose sync will be seen. It undoes one call of Drop.</summary>
    public UnsyncedFile Track(string path, int node)
    {
        if (!_files.TryGetValue(path, out var file))
        {
            _files[path] = file = _dropped.Remove(path, out var known) && File.Exists(path)
                ? known
                : new UnsyncedFile(node) { Path = path, Synced = File.Exists(path) ? Read(path) : [] };
        }
        return file;
    }

    public void Spare(int node) =>
        _files.Values.Where(one => one.Node == node).ToList().ForEach(static one => one.Synced = null);

    public void Forget(string path)
    {
        _files.Remove(path);
        _dropped.Remove(path);
    }

    /// <summary>Call after a rename, for whose paths Drop has been called.</summary>
    public void OnMoved(string from, string to)
    {
        Forget(to);
        if (_dropped.Remove(from, out var file))
        {
            (file.Path, _files[to]) = (to, file);
        }
    }

    /// <summary>Returns the names of the files that have lost bytes.</summary>
    /// <param name="node">The machine.</param>
    /// <param name="random">Chooses the damage.</param>
    /// <param name="crash">Ends the process, which closes its files.</param>
    public List<string> CutPower(int node, Prng random, Action crash)
    {
        // SQLite would save its log as it closes, so its files are read first.
        var databases = OpenDatabases().Where(one => one.Node == node).Select(static one => one.Path)
            .Distinct()
            .ToDictionary(static path => path, Read);
        var files = _files.Values.Where(one => one.Node == node)
            .OrderBy(static one => one.Path, StringComparer.Ordinal)
            .ToList();
        crash();
        files.ForEach(one => Forget(one.Path));
        if (OpenDatabases().Any(one => databases.ContainsKey(one.Path)) || databases.ContainsValue(null))
        {
            return [];    // the test has a connection, which must not see its file change
        }
        foreach (var (path, bytes) in databases)
        {
            File.WriteAllBytes(path, bytes!);
            File.Delete($"{path}-shm");
        }
        return [.. files.Where(one => Damage(one, random)).Select(static one => Path.GetFileName(one.Path))];
    }

    /// <summary>Returns null if the file is missing, or if its writer has locked it.</summary>
    public static byte[]? Read(string path)
    {
        try
        {
            using var handle = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            var bytes = new byte[RandomAccess.GetLength(handle)];
            return RandomAccess.Read(handle, bytes, 0) == bytes.Length ? bytes : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static bool Damage(UnsyncedFile file, Prng random)
    {
        if (file.Synced is not { } synced || Read(file.Path) is not { } live || live.SequenceEqual(synced))
        {
            return false;
        }
        var (model, sameLength) = (new FileNode(0), live.CommonPrefixLength(synced));
        model.Write(0, synced);
        model.Sync();
        model.Truncate(Math.Min(live.Length, synced.Length));
        model.Write(sameLength, live.AsSpan(sameLength));
        model.PowerCut(random, SectorBytes);
        var left = model.ReadAll();
        File.WriteAllBytes(file.Path, left);
        return !left.SequenceEqual(live);
    }
}

/// <summary>A file that a program may have changed since its last sync.</summary>
internal sealed class UnsyncedFile(int node)
{
    public int Node => node;

    /// <summary>The real path, which a rename changes.</summary>
    public required string Path { get; set; }

    /// <summary>The bytes that survive a power cut; null if the file must lose nothing.</summary>
    public required byte[]? Synced { get; set; }
}
