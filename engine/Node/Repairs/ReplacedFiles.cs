using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Metadata;
using Testbed.Node.Placement;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Node.Settings;

namespace Testbed.Node.Repairs;

/// <summary>
/// Deletes the files of replicas that were given up. They stay until the new copy is in sync, because they
/// may become the last copy of some records. But they go with their topic, and its retention applies to them.
/// Their directory's name marks them, so the next process goes on with that.
/// </summary>
internal sealed class ReplacedFiles(NodeContext node) : IMetadataWatcher
{
    private readonly WaitList _news = new(node.Shard);
    private bool _hasNews;

    public void Start()
    {
        node.Metadata.Watch(this);
        _ = Run();
    }

    public void OnChanged(IReadOnlyCollection<Uuid> topics)
    {
        if (node.Repairs.Replaced.Any(it => topics.Contains(it.Replica.Topic)))
        {
            _hasNews = true;
            _news.WakeAll();
        }
    }

    private async EngineTask Run()
    {
        foreach (var directory in node.Directories)
        {
            await FindEarlier(directory);
        }
        while (true)
        {
            _hasNews = false;
            foreach (var files in node.Repairs.Replaced.ToList())
            {
                await Sweep(files);
            }
            var pauseMs = node.Values.InForce.Duration(Setting.Log.RetentionCheckIntervalMs.Name);
            await _news.Wait(node.Shard.Now.PlusMs(_hasNews ? 0 : long.Max(1, pauseMs)));
        }
    }

    private async EngineTask FindEarlier(LogDirectory directory)
    {
        var entries = directory.IsOffline ? [] : (await directory.Disk.List("")).Names;
        foreach (var name in entries.Select(static it => it.TrimEnd('/')))
        {
            if (DirectoryNames.ParseReplaced(name) is { } partition)
            {
                var topic = await PartitionDirectory.TopicOf(directory.Disk, name)
                    ?? node.Image.Topic(partition.Topic)?.Id ?? default;
                node.Repairs.OnReplaced(new(new(topic, partition.Partition), directory.Disk.Name, name));
            }
        }
    }

    private async EngineTask Sweep(ReplacedDirectory files)
    {
        var directory = node.Directories.First(it => it.Disk.Name == files.LogDirectory);
        var (self, (topicId, index)) = (node.Settings.NodeId.Value, files.Replica);
        var topic = node.Image.Topic(topicId);
        var image = topic?.Has(index) == true ? topic.Partitions[index] : null;
        var log = node.Partitions.Find(topicId, index)?.Log;

        // After an unclean election a replica is in sync with whatever it has.
        var isCopied = log is { IsOffline: false } && image is { Loss: null, IsRecovering: false }
            && image.Isr.Contains(self);
        if (isCopied && node.Repairs.Replaced.Count(it => it.Replica == files.Replica) == 1)
        {
            node.Shard.Trace.Mark("replica-copied-again");
            var words = $"{log!.Partition} was damaged or differed from the others, and is copied again";
            directory.Repairs.Add(RepairKinds.Replica, words, log.Partition);
        }
        if (isCopied || image?.Replicas.Contains(self) != true || directory.IsOffline)
        {
            if (!directory.IsOffline)
            {
                await PartitionRemoval.Delete(directory.Disk, files.Name);
            }
            node.Repairs.OnDeleted(files);
        }
        else
        {
            var start = log is { IsOffline: false } ? log.StartOffset : Offset.Zero;
            await DeleteExpired(directory.Disk, files.Name, start, node.SettingsOf(topic!.Name).Log);
        }
    }

    /// <summary>
    /// The new copy has the leader's log start offset. Until it has fetched, only the age of a file counts,
    /// because its records may be unreadable.
    /// </summary>
    private async EngineTask DeleteExpired(IDisk disk, string directory, Offset start, LogSettings settings)
    {
        var listing = await disk.List(directory);
        Offset? end = null;    // of the segment, if a later one exists
        for (var i = listing.Names.Count - 1; i >= 0; i--)
        {
            var name = listing.Names[i];
            var isSegment = LogFileNames.TryParseSegment(name, out var baseOffset);
            var isTooOld = settings is { IsDeleted: true, RetentionMs: >= 0 }
                && node.Shard.WallMs - listing.ModifiedMs[i] > settings.RetentionMs;
            if ((isSegment && end <= start) || (isTooOld && char.IsAsciiDigit(name[0])))
            {
                await disk.Delete($"{directory}/{name}");
            }
            end = isSegment ? baseOffset : end;
        }
    }
}
