using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Sim.Oracles;

/// <summary>The objects of one partition, as a new leader would find them now.</summary>
internal sealed class StoredTier(SimBucket bucket, TierKeys keys)
{
    private readonly Dictionary<string, List<BatchHeader>> _batches = [];

    public TierKeys Keys => keys;

    /// <summary>The key of the manifest with the highest epoch and number, or null.</summary>
    public string? NewestKey { get; private set; }

    public TierManifest Newest { get; private set; } = TierManifest.Empty;

    /// <summary>The keys of the segments' objects that the newest manifest lists.</summary>
    public IEnumerable<string> ListedKeys => Newest.Segments.Concat(Newest.Abandoned)
        .SelectMany(it => new[] { keys.Batches(it.Id, it.Base), keys.Index(it.Id, it.Base) });

    /// <summary>The batches of all segment objects, whether or not a manifest lists them.</summary>
    public IEnumerable<BatchHeader> AllBatches => bucket.KeysIn(keys.Segments)
        .Where(static key => key.EndsWith(SegmentNames.Suffix, StringComparison.Ordinal))
        .SelectMany(BatchesOf);

    public void OnManifestsChanged()
    {
        var key = bucket.KeysIn(keys.Manifests).LastOrDefault(TierKeys.IsManifest);
        if (key != NewestKey)
        {
            NewestKey = key;
            Newest =
                key is null ? TierManifest.Empty : ManifestText.Parse(bucket.Objects[key])!.Value.Manifest;
        }
    }

    /// <summary>Returns the listed batch that has the offset, or null.</summary>
    public BatchHeader? Find(Offset offset) => Newest.Segments
        .Where(it => it.Base <= offset && offset < it.End)
        .SelectMany(it => BatchesOf(keys.Batches(it.Id, it.Base)))
        .Select(static it => (BatchHeader?)it)
        .FirstOrDefault(it => it!.Value.Base <= offset && offset < it.Value.End);

    public List<BatchHeader> BatchesOf(string key)
    {
        if (!_batches.TryGetValue(key, out var batches))
        {
            _batches[key] = batches = [];
            var rest = bucket.Objects[key].AsSpan();
            for (; BatchHeader.Read(rest) is { } batch; rest = rest[batch.SizeBytes..])
            {
                batches.Add(batch);
            }
        }
        return batches;
    }
}
