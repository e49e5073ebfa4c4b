using System.Collections.Generic;
using System.Linq;
using System.Text;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;
using Testbed.Node.Controller;

namespace Testbed.Maintenance.Backups;

/// <summary>One topic of a backup.</summary>
/// <param name="Manifest">The backup.</param>
/// <param name="Image">The backup's metadata.</param>
/// <param name="Topic">The topic in that metadata.</param>
internal sealed record SavedTopic(BackupManifest Manifest, MetadataImage Image, TopicImage Topic)
{
    public List<SavedPartition> Partitions => [.. Manifest.Partitions.Where(it => it.TopicId == Topic.Id)];

    /// <summary>Returns the number by which an unfinished restore remembers its backup and topic.</summary>
    public static uint SourceOf(BackupManifest manifest, Uuid topicId) =>
        Crc32C.Of(Encoding.UTF8.GetBytes($"{manifest.Id} {topicId}"));

    /// <summary>
    /// The newest backup may be from after the topic's deletion. It may also have an empty topic that a
    /// client has created since, so without an id, all backups must mean the same topic by the name.
    /// </summary>
    /// <param name="store">The backups.</param>
    /// <param name="name">The topic.</param>
    /// <param name="id">Null for the newest backup that has the topic.</param>
    /// <param name="begun">The source of an unfinished restore, which replaces the newest; or null.</param>
    public static async EngineTask<SavedTopic> Find(BackupStore store, string name, string? id, long? begun)
    {
        var manifest = await store.Manifest(id ?? await Choose(store, name, begun));
        if (manifest.Partitions.All(it => it.Name.Topic != name))
        {
            throw Refusal($"backup {id} has no topic '{name}'. Without --backup, all backups are searched");
        }
        var image = RestoredCluster.ImageOf(await store.Metadata(manifest));
        return new(manifest, image, image.Topic(name)!);
    }

    private static MaintenanceException Refusal(string words) => new(StopCause.Refused, words);

    private static async EngineTask<string> Choose(BackupStore store, string name, long? begun)
    {
        var newest = new OrderedDictionary<Uuid, (string Id, long SizeBytes)>();
        string? unreadable = null;    // a later backup that may have the topic too
        string? continued = null;
        await store.ReadEach(store.Manifests, (key, manifest) =>
        {
            unreadable = manifest is null ? BackupKeys.IdOf(key) : unreadable;
            if (manifest?.Partitions.Where(it => it.Name.Topic == name).ToList() is [var first, ..] all
                && first.Problem != SavedPartition.Unfinished)
            {
                newest[first.TopicId] = (manifest.Id, all.Sum(static it => it.SizeBytes));
                unreadable = null;
                continued = SourceOf(manifest, first.TopicId) == begun ? manifest.Id : continued;
            }
        });
        var found = string.Join(", ", newest.Values.Select(static it => $"{it.Id} ({it.SizeBytes} bytes)"));
        return continued ?? newest.Count switch
        {
            0 when store.Manifests is [] => throw store.Objects.Failure(BackupStore.Empty),
            _ when unreadable is not null => throw Refusal(
                $"backup {unreadable} is damaged, and may have topic '{name}'. Name another with --backup"),
            0 => throw Refusal($"no backup has a topic '{name}'. Check the spelling"),
            1 => newest.GetAt(0).Value.Id,
            _ => throw Refusal(
                $"topic '{name}' was created anew between the backups. Name one with --backup. The last "
                    + $"backups of its versions: {found}"),
        };
    }
}
