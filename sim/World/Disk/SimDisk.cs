using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// A simulated disk with one log directory: page cache, durable contents and pending operations. It outlives
/// restarts of its node. Operations on the same file or directory run one at a time; all others run
/// concurrently.
/// </summary>
public sealed class SimDisk
{
    private readonly World _world;
    private readonly SimNode _node;
    private readonly int _index;
    private readonly TimedStream _chance;
    private readonly WindowsRules? _windows;
    private readonly int _sectorBytes;
    private readonly List<DiskOperation> _unfinished = [];    // in progress or queued

    internal SimDisk(World world, SimNode node, int index, string name, bool ignoresCase)
    {
        _world = world;
        IgnoresCase = ignoresCase || HasWindowsRules;
        _node = node;
        _index = index;
        Name = name;
        Tree = new DiskTree(index, IgnoresCase);
        _chance = world.TimedStream("disk", node.Id.Value, index);
        _windows = HasWindowsRules ? new WindowsRules(this, _chance) : null;
        var sizes = world.Options.Disk.SectorBytes;
        _sectorBytes = sizes[world.Stream("sector", node.Id.Value, index).Below(sizes.Count)];
        Invariant.Assert(_sectorBytes > 0 && FileNode.PageBytes % _sectorBytes == 0);
    }

    public string Name { get; }

    /// <summary>Whether file names are case-insensitive.</summary>
    public bool IgnoresCase { get; private set; }

    public NodeId Node => _node.Id;

    /// <summary>
    /// The simulation time. Unlike the node's monotonic clock, it is not reset by a restart.
    /// </summary>
    public Instant Now => _world.Now;

    /// <summary>The fault injector; null for no faults.</summary>
    public IDiskFaults? Faults { get; set; }

    /// <summary>
    /// If true, syncs report success but make nothing durable. No broker can keep its guarantees on such a
    /// disk; the setting shows that the oracles detect violations.
    /// </summary>
    public bool IsSyncLying { get; set; }

    /// <summary>
    /// The number of failed syncs since the volume was mounted. Later syncs succeed, but do not guarantee
    /// durability.
    /// </summary>
    public int FailedSyncs { get; private set; }

    public bool HasFailedSync => FailedSyncs > 0;

    /// <summary>The time of the last failed sync.</summary>
    public Instant FailedSyncAt { get; private set; }

    /// <summary>How often the volume has been mounted. Each mount starts with an empty page cache.</summary>
    public int Mounts { get; private set; } = 1;

    /// <summary>True for a metadata.log.dir that is not in log.dirs.</summary>
    internal bool HasOnlyMetadata { get; set; }

    /// <summary>How often the log directory was replaced by a copy on the same volume.</summary>
    public int Copies { get; private set; }

    /// <summary>How often all files were created anew, as from an archive.</summary>
    internal int UnpackCount { get; set; }

    /// <summary>
    /// Named numbers, such as log end offsets, that a process leaves in the page cache for the next start.
    /// </summary>
    internal SimKeptNumbers Kept { get; } = new();

    /// <summary>Identifies this disk in the keys of random streams.</summary>
    private long Entity => ((long)_node.Id.Value << 8) + _index;

    /// <summary>The number of operations in progress or queued.</summary>
    public int UnfinishedCount => _unfinished.Count;

    /// <summary>Whether a fault or an operator has ever changed a file.</summary>
    internal bool IsTampered { get; set; }

    /// <summary>The end of the last fault under which a sync could take seconds.</summary>
    internal Instant StalledUntil { get; set; }

    /// <summary>The end of the last fault that has held a single request for seconds.</summary>
    internal Instant? HeldUntil { get; set; }

    /// <summary>Whether a fault has ever made an operation fail.</summary>
    internal bool HasRefused { get; private set; }

    internal bool HasWindowsRules => _world.Options.Disk.HasWindowsRules;

    internal DiskTree Tree { get; private set; }

    internal SimVolume Volume => field ??= new(this);

    /// <summary>
    /// Paths of all files as programs see them, directories depth first, names in ordinal order.
    /// </summary>
    public IReadOnlyList<string> FilePaths() => Tree.FilePaths();

    /// <summary>
    /// The contents of a file as programs see them; null when there is no such file. For oracles and tests.
    /// </summary>
    public byte[]? Contents(string path) => (Tree.Find(path) as FileNode)?.ReadAll();

    /// <summary>Returns the synced length of a file; 0 if the file does not exist.</summary>
    public long DurableLength(string path) => (Tree.Find(path) as FileNode)?.DurableLength ?? 0;

    /// <summary>Returns the memory that the pages of all files occupy.</summary>
    public long PagedBytes()
    {
        var total = 0L;
        foreach (var path in Tree.FilePaths())
        {
            total += ((FileNode)Tree.Find(path)!).PagedBytes;
        }
        return total;
    }

    /// <summary>Returns the size and free space reported to programs.</summary>
    internal DiskSpace Space() =>
        Volume.IsCrowded ? Volume.Measure() : new(SimVolume.SizeBytes, SimVolume.SizeBytes - PagedBytes());

    /// <summary>
    /// Flips one bit durably. The bit is at <paramref name="placeMillionth"/> millionths of the total size of
    /// the files whose names end with <paramref name="suffix"/>. Returns the path of the damaged file; null
    /// if these files have no bytes.
    /// </summary>
    public string? FlipBit(string suffix, int placeMillionth)
    {
        var paths = Tree.FilePaths().FindAll(path => path.EndsWith(suffix, StringComparison.Ordinal));
        var files = paths.ConvertAll(path => (FileNode)Tree.Find(path)!);
        var bit = files.Sum(static file => file.Length) * 8 * placeMillionth / 1_000_000;
        for (var index = 0; index < files.Count; index++)
        {
            if (bit < files[index].Length * 8)
            {
                IsTampered = true;
                files[index].Flip(bit / 8, (int)(bit % 8));
                return paths[index];
            }
            bit -= files[index].Length * 8;
        }
        return null;
    }

    /// <summary>
    /// Simulates a clean shutdown of the machine, which flushes the page cache. The node must be down.
    /// </summary>
    public void WriteBack()
    {
        Invariant.Assert(_node.Shard is null);
        if (HasFailedSync)
        {
            Mount();
        }
        if (!IsSyncLying)
        {
            Tree.WriteBack();
            Kept.WriteBack();
        }
    }

    /// <summary>Unmounts the volume cleanly and mounts it again, without a reboot.</summary>
    public void Remount()
    {
        WriteBack();
        Mount();
    }

    /// <summary>How often the volume has lost its page cache without a power cut.</summary>
    internal int CacheLossCount { get; private set; }

    /// <summary>
    /// Detaches and reattaches the volume without a reboot, losing its page cache. The node must be down.
    /// </summary>
    public void Detach()
    {
        Mount();
        LoseCacheAlone();
    }

    /// <summary>
    /// Replaces the log directory with a snapshot of the device, which lacks the page cache. The volume stays
    /// mounted. The node must be down.
    /// </summary>
    public void PutSnapshotBack()
    {
        Copies++;
        LoseCacheAlone();
    }

    /// <summary>
    /// Copies the current files of a directory, by name. Returns null if it does not exist.
    /// </summary>
    public SortedDictionary<string, byte[]>? CopyOf(string directory)
    {
        if (Tree.FindDirectory(directory) is not { } found)
        {
            return null;
        }
        var copy = new SortedDictionary<string, byte[]>(StringComparer.Ordinal);
        foreach (var name in found.Live.Keys)
        {
            copy.Add(name, Contents($"{directory}/{name}")!);
        }
        return copy;
    }

    /// <summary>
    /// Deletes a directory or replaces it with <paramref name="copy"/>, as an operator would. The node must
    /// be down.
    /// </summary>
    public void Replace(string directory, SortedDictionary<string, byte[]>? copy = null)
    {
        Invariant.Assert(_node.Shard is null);
        WriteBack();
        IsTampered = true;
        Tree.Replace(directory, copy, _world.Now, _node.WallMs);
    }

    /// <summary>Puts a file into the log directory, as an operator would. The node must be down.</summary>
    public void Put(string name, byte[] bytes)
    {
        Invariant.Assert(_node.Shard is null);
        WriteBack();
        Tree.Put(Tree.Root, name, bytes, _node.WallMs);
    }

    /// <summary>Replaces the disk with an empty one. The node must be down.</summary>
    public void Wipe(bool ignoresCase = false)
    {
        Invariant.Assert(_node.Shard is null);
        IgnoresCase = ignoresCase || HasWindowsRules;
        Kept.Clear();
        Tree = new DiskTree(_index, IgnoresCase);
    }

    /// <summary>Returns all files as programs see them, like a snapshot of the file system.</summary>
    internal SortedDictionary<string, byte[]> Snapshot() =>
        new(FilePaths().ToDictionary(static path => path, path => Contents(path)!), StringComparer.Ordinal);

    /// <summary>Fills an empty disk with the snapshot of another, before the node's first work.</summary>
    internal void Restore(SortedDictionary<string, byte[]> snapshot)
    {
        Copies = (int.MaxValue / 2) + UnpackCount++;    // no other disk has files with this id
        foreach (var (path, bytes) in snapshot)
        {
            Tree.Put(Tree.MakeDirectory(DiskTree.ParentOf(path), _world.Now), DiskTree.NameOf(path), bytes);
        }
    }

    /// <summary>Replaces a file, or deletes it if the bytes are null. The node must be down.</summary>
    internal void Tamper(string path, byte[]? bytes)
    {
        WriteBack();
        IsTampered = true;
        var (directory, name) = (Tree.FindDirectory(DiskTree.ParentOf(path))!, DiskTree.NameOf(path));
        directory.Live.Remove(name);
        directory.Durable.Remove(name);
        if (bytes is not null)
        {
            Tree.Put(directory, name, bytes, _node.WallMs);
        }
    }

    internal void OnSyncFailed()
    {
        FailedSyncs++;
        FailedSyncAt = _world.Now;
    }

    internal void Submit(DiskOperation operation)
    {
        _unfinished.Add(operation);
        _world.Trace.DiskAsked(this, operation.Request);
        foreach (var lane in operation.Lanes)
        {
            operation.Blockers += lane.Waiting.Count > 0 ? 1 : 0;
            lane.Waiting.Enqueue(operation);
        }
        if (operation.Blockers == 0)
        {
            Begin(operation);
        }
    }

    /// <summary>
    /// Completes an operation after its delay, and starts the operations that waited for it.
    /// </summary>
    internal void Finish(DiskOperation operation)
    {
        var (status, rename) = (operation.Fault.Status, UnfinishedRename.On(this));
        if (status == IoStatus.Ok)
        {
            status = _windows?.Refusal(operation) ?? operation.Apply();
        }
        else
        {
            HasRefused = true;
            operation.ApplyFailure(_chance.Now);
        }
        _world.Trace.DiskDone(this, operation.Request, status, operation.Crc, rename);
        _unfinished.Remove(operation);
        operation.Complete(status);
        foreach (var lane in operation.Lanes)
        {
            lane.Waiting.Dequeue();
        }
        foreach (var lane in operation.Lanes)
        {
            if (operation.Shard.IsAlive && lane.Waiting.TryPeek(out var next) && --next.Blockers == 0)
            {
                Begin(next);
            }
        }
    }

    internal void OnSent(in FileSend send) => _world.Trace.DiskSent(this, in send);

    internal DiskFault Decide(DiskRequestKind kind, string path, long offset, int count) =>
        Faults?.Decide(new DiskRequest(_node.Id, Name, kind, path, offset, count)) ?? DiskFault.None;

    internal void Crash(CrashKind kind, CrashDamage damage)
    {
        var chance = _world.Stream("disk-crash", Entity, 0, _world.Now.Ticks);
        foreach (var operation in _unfinished)
        {
            if (operation.Blockers == 0 && _windows?.Refusal(operation) is null)
            {
                operation.Interrupt(chance);
            }
            foreach (var lane in operation.Lanes)
            {
                lane.Waiting.Clear();
            }
        }
        _unfinished.Clear();
        if (kind == CrashKind.PowerCut)
        {
            Mount();
            LosePageCache(chance, damage);
        }
    }

    private void LoseCacheAlone()
    {
        CacheLossCount++;
        LosePageCache(DetachStream(), CrashDamage.Drawn);
    }

    private Prng DetachStream()
    {
        Invariant.Assert(_node.Shard is null);
        return _world.Stream("disk-detach", Entity, 0, _world.Now.Ticks);
    }

    private void LosePageCache(Prng chance, CrashDamage damage)
    {
        var at = _world.Now.Ticks;
        Kept.PowerCut(_world.Stream("power-cut-numbers", Entity, 0, at));
        Tree.PowerCut(chance, file => _world.Stream("power-cut", Entity, file.Id, at), _sectorBytes, damage);
    }

    private void Mount()
    {
        Mounts++;
        FailedSyncs = 0;
    }

    private void Begin(DiskOperation operation)
    {
        var request = operation.Request;
        var fault = Decide(request.Kind, request.Path, request.Offset, request.Count);
        if (!operation.Shard.IsAlive)
        {
            return;    // the fault injector crashed the node
        }
        var ticks = DelayOf(request.Kind).Sample(_chance.Now) + fault.ExtraTicks
            + (long)request.Count * _world.Options.Disk.TicksPerKiB / 1024;
        operation.Fault = fault;
        var done = new SimEvent(operation.Shard, operation, (long)request.Kind, SimEventKind.Disk);
        _world.Push(_world.After(ticks), done);
    }

    private Delay DelayOf(DiskRequestKind kind)
    {
        var options = _world.Options.Disk;
        switch (kind)
        {
            case DiskRequestKind.Read:
                return options.ReadDelay;
            case DiskRequestKind.Write:
                return options.WriteDelay;
            case DiskRequestKind.Sync:
            case DiskRequestKind.SyncDirectory:
                return options.SyncDelay;
            default:
                return options.NameDelay;
        }
    }
}
