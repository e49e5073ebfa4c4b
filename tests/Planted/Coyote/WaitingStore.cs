using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Sim;

namespace Testbed.Tests.Planted;

/// <summary>One job's access to a bucket. Its requests wait until the test lets them pass.</summary>
internal sealed class WaitingStore(SimShard shard, SimBucket bucket) : IObjectStore
{
    private readonly Queue<Action> _waiting = new();

    public string Name => "file:///waiting";

    public bool HasRequest => _waiting.Count > 0;

    public void PassNext() => _waiting.Dequeue()();

    public EngineOp<StoreResult> Put(string key, ReadOnlyMemory<byte> content) =>
        Send(() => bucket.Put(key, content.ToArray()));

    public EngineOp<StoreResult> Read(string key, long offset, params Memory<byte>[] into) => Send(() =>
    {
        if (!bucket.Objects.TryGetValue(key, out var content))
        {
            return StoreResult.NotFound;
        }
        var part = content.AsSpan((int)offset, int.Min(content.Length - (int)offset, into[0].Length));
        part.CopyTo(into[0].Span);
        return StoreResult.Ok with { Count = part.Length };
    });

    public EngineOp<StoreResult> Delete(string key) => Send(() => bucket.Delete(key));

    public EngineOp<StoreListing> List(StoreEntryKind kind, string folder, string? page) =>
        Send(() => bucket.List(kind, folder, page));

    public EngineOp<StoreResult> BeginUpload(string key) => throw new NotSupportedException();

    public EngineOp<StoreResult> PutPart(StoreUpload upload, int number, ReadOnlyMemory<byte> content) =>
        throw new NotSupportedException();

    public EngineOp<StoreResult> CompleteUpload(StoreUpload upload, IReadOnlyList<string> tags) =>
        throw new NotSupportedException();

    public EngineOp<StoreResult> AbortUpload(StoreUpload upload) => throw new NotSupportedException();

    private EngineOp<T> Send<T>(Func<T> apply)
    {
        var sent = new EngineOp<T>(shard);
        _waiting.Enqueue(() =>
        {
            var result = apply();
            shard.Post(new ClosureWork(() => sent.Complete(result)), 0);
        });
        return sent;
    }
}
