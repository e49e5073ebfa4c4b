using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Node.Metadata;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Node.Settings;
using Testbed.Wire.Messages;

namespace Testbed.Node.Placement;

/// <summary>Lets a broker tell the controller after a power cut which topics have lost nothing.</summary>
/// <remarks>
/// <para>
/// The problem. A topic's present durability does not say how its records were written. If an operator sets
/// durability=fsync a moment before a power cut, or while the broker is down, committed records can still be
/// missing. The broker's own default may also have changed with the restart.
/// </para>
/// <para>
/// The method. The broker keeps a <see cref="DurabilityFile"/> true at all times. A topic goes on syncing
/// until the file lists it, and leaves the file only after its logs are synced. The next process sends the
/// list with its registration. It replaces the list only after that registration is committed, so a second
/// power cut cannot hide what the first has taken.
/// </para>
/// </remarks>
internal sealed class DurabilityEvidence(
    NodeContext node, IReadOnlyList<LogDirectory> directories, Uuid incarnation)
{
    /// <summary>Bounds the file of a broker that fails again and again before it registers.</summary>
    private const int StartsMax = 16;

    private readonly Dictionary<Uuid, string> _files = [];    // by directory id
    private readonly List<BrokerRegistrationRequestKeptDirectory> _kept = [];
    private readonly SortedSet<Uuid> _listed = [];    // the topics that each file lists for certain
    private SortedSet<Uuid>? _wanted;        // those of the latest write; null until the logs are open
    private bool _isOutdated;
    private bool _isWriting;
    private bool _hasFailed;    // the latest write

    private IEnumerable<LogDirectory> Online => directories.Where(static it => !it.IsOffline);

    /// <summary>Reads the files and adds this process to them. Call it before the registration.</summary>
    public async EngineTask Open()
    {
        foreach (var directory in Online)
        {
            await Open(directory);
        }
    }

    /// <summary>
    /// Whether the controller has judged a replica by another directory than its own, which may have lost
    /// records. That happens if the power fails after a move, and before the controller has learnt of it.
    /// </summary>
    public bool IsMisjudged(Partition partition)
    {
        var own = partition.Log.LogDir.Id;
        return node.ImageOf(partition)?.DirectoryOf(node.Settings.NodeId.Value) is { } named
            && named != own && !DirectoryIds.IsReserved(named) && !partition.Log.IsOffline
            && _kept.Find(it => it.Id == own)?.UnsyncedTopics.Contains(partition.TopicId) != false;
    }

    /// <summary>Adds what the broker has kept to a registration.</summary>
    public void AddTo(BrokerRegistrationRequest request)
    {
        request.KeptDirectories = _wanted is null ? _kept : [.. Online.Select(OfThisProcess)];
        request.ShortLogs =
        [
            .. node.Partitions.All.Where(static it => it.LacksRecords).Select(static it =>
                new BrokerRegistrationRequestShortLog
                {
                    TopicId = it.TopicId,
                    PartitionIndex = it.Name.Partition,
                }),
        ];
    }

    /// <summary>Lists the present topics. Call it after the registration, before any append.</summary>
    public async EngineTask Begin()
    {
        (_isOutdated, _isWriting) = (true, true);
        await Update();
    }

    /// <summary>Returns the settings to apply to a replica. It syncs until its topic is listed.</summary>
    public TopicSettings SettingsOf(Partition partition)
    {
        var settings = node.SettingsOf(partition.Name.Topic);
        var syncs = settings.Log.SyncBeforeAcknowledge;
        _isOutdated |= _wanted?.Contains(partition.TopicId) == syncs;
        Resume();
        return syncs || _listed.Contains(partition.TopicId) ? settings : settings.Syncing();
    }

    /// <summary>Repeats a write that has failed, as on a full disk.</summary>
    public void Retry()
    {
        _isOutdated |= _hasFailed;
        Resume();
    }

    private async EngineTask Open(LogDirectory directory)
    {
        var files = _files[directory.Id] = await DurabilityFile.FilesOf(directory.Disk);
        var stored = await DurabilityFile.Read(directory.Disk);
        var isClean = node.CleanDirectories.Contains(directory.Id);
        var hasAll = isClean || await IncarnationFile.Last(node.Shard, [directory]) >= 0;
        var earlier = stored?.Incarnations ?? [];
        var next = new DurabilityFile(
            stored is null || stored.IsOf(files) ? files : stored.Files,
            [.. earlier.Take(1), .. earlier.Skip(1).TakeLast(StartsMax), incarnation],
            isClean ? [] : stored?.Unsynced ?? []);
        if (hasAll || stored?.IsOf(files) == true)
        {
            _kept.Add(new()
            {
                Id = directory.Id,
                Incarnations = next.Incarnations,
                IsCopy = next.Files != files,
                UnsyncedTopics = hasAll ? [] : next.Unsynced,
            });
        }
        if (isClean || stored is not null)
        {
            await next.Write(directory.Disk);
        }
    }

    private BrokerRegistrationRequestKeptDirectory OfThisProcess(LogDirectory directory) =>
        new() { Id = directory.Id, Incarnations = [incarnation] };

    private void Resume()
    {
        if (_isOutdated && !_isWriting)
        {
            _isWriting = true;
            _ = UpdateSoon();
        }
    }

    /// <summary>The caller is still configuring the topic's other replicas.</summary>
    private async EngineTask UpdateSoon()
    {
        await node.Shard.Yield();
        await Update();
    }

    private async EngineTask Update()
    {
        while (_isOutdated)
        {
            (_isOutdated, _hasFailed) = (false, false);
            var before = _wanted;
            var wanted = _wanted = [.. node.Partitions.All.Where(IsUnsynced).Select(static it => it.TopicId)];
            _listed.IntersectWith(wanted);
            var leaving = node.Partitions.All
                .Where(it => !wanted.Contains(it.TopicId) && before?.Contains(it.TopicId) != false);
            foreach (var sync in leaving.Select(static it => it.Log.Sync()).ToList())
            {
                await sync;
            }
            foreach (var directory in Online)
            {
                var file = new DurabilityFile(_files[directory.Id], [incarnation], [.. wanted]);
                _hasFailed |= !await file.Write(directory.Disk) && !directory.IsOffline;
            }
            var added = _hasFailed ? [] : wanted.Except(_listed).ToList();
            _listed.UnionWith(added);
            added.Where(id => node.Image.Topic(id) is not null).SelectMany(node.Partitions.Of).ToList()
                .ForEach(it => it.Apply(SettingsOf(it)));
        }
        _isWriting = false;
    }

    /// <summary>The name of a deleted topic may already have the settings of another.</summary>
    private bool IsUnsynced(Partition partition) =>
        node.Image.Topic(partition.TopicId) is { } topic
        && !node.SettingsOf(topic.Name).Log.SyncBeforeAcknowledge;
}
