using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Node.Tiers;

/// <summary>Reports each request to an object store, and knows whether the store fails or is slow.</summary>
internal sealed class WatchedStore(IShard shard, IObjectStore store) : IObjectStore
{
    private const long SlowMs = 10_000;
    private const string Reading = "read";
    private const string Writing = "write";
    private const string Listing = "list";
    private const string Deleting = "delete";

    private readonly LinkedList<Instant> _running = [];    // the oldest first
    private readonly SortedDictionary<string, string> _failures = new(StringComparer.Ordinal);
    private bool _wasSlow;

    public string Name => store.Name;

    /// <summary>
    /// The failure of the last request of any kind. Each kind counts on its own, because a store may allow
    /// only some of them.
    /// </summary>
    public string? Failure
    {
        get
        {
            foreach (var problem in _failures.Values)
            {
                return problem;
            }
            return null;
        }
    }

    public bool IsSlow =>
        _wasSlow || (_running.First is { } oldest && shard.Now.MsSince(oldest.Value) > SlowMs);

    public EngineOp<StoreResult> Put(string key, ReadOnlyMemory<byte> content) =>
        Watch(Writing, store.Put(key, content), content.Length);

    public EngineOp<StoreResult> Read(string key, long offset, Memory<byte> into) =>
        Watch(Reading, store.Read(key, offset, into));

    public EngineOp<StoreResult> Delete(string key) => Watch(Deleting, store.Delete(key));

    public EngineOp<StoreListing> List(StoreEntryKind kind, string folder, string? page) =>
        Watch(Listing, store.List(kind, folder, page), static listing => listing.Result);

    public EngineOp<StoreResult> BeginUpload(string key) => Watch(Writing, store.BeginUpload(key));

    public EngineOp<StoreResult> PutPart(StoreUpload upload, int number, ReadOnlyMemory<byte> content) =>
        Watch(Writing, store.PutPart(upload, number, content), content.Length);

    public EngineOp<StoreResult> CompleteUpload(StoreUpload upload, IReadOnlyList<string> tags) =>
        Watch(Writing, store.CompleteUpload(upload, tags));

    public EngineOp<StoreResult> AbortUpload(StoreUpload upload) =>
        Watch(Deleting, store.AbortUpload(upload));

    private EngineOp<StoreResult> Watch(string operation, EngineOp<StoreResult> request, int sentBytes = 0) =>
        Watch(operation, request, it => it.IsOk ? it with { Count = it.Count + sentBytes } : it);

    private EngineOp<T> Watch<T>(string operation, EngineOp<T> request, Func<T, StoreResult> resultOf)
    {
        var watched = new EngineOp<T>(shard);
        _ = Follow();
        return watched;

        async EngineTask Follow()
        {
            var running = _running.AddLast(shard.Now);
            var outcome = await request;
            _running.Remove(running);
            OnEnded(operation, resultOf(outcome), shard.Now.MsSince(running.Value));
            watched.Complete(outcome);
        }
    }

    private void OnEnded(string operation, StoreResult result, long durationMs)
    {
        var before = Failure;
        _wasSlow = durationMs > SlowMs;
        if (result.Status == StoreStatus.Failed)
        {
            _failures[operation] = result.Problem!;
        }
        else
        {
            _failures.Remove(operation);
        }
        shard.Trace.EmitIfListening(
            new StoreRequestEnded(operation, result.Count, durationMs, result.Problem));
        if (Failure != before)
        {
            shard.Trace.EmitIfListening(new StoreHealthChanged(Name, Failure));
        }
    }
}

/// <summary>The object store has begun to fail, or works again if the problem is null.</summary>
internal readonly record struct StoreHealthChanged(string Store, string? Problem) : ITraceEvent
{
    public string Name => "store-health-changed";

    public void Describe(ITraceFields fields)
    {
        fields.Add("store", Store);
        fields.Add("problem", Problem ?? "");
    }
}
