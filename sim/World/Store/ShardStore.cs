using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>One incarnation's access to the <see cref="SimStore"/>.</summary>
internal sealed class ShardStore(SimStore store, SimShard shard) : IObjectStore
{
    private readonly SimBucket _bucket = store.Bucket;

    public string Name => "file:///simulated";

    /// <summary>Gets the verb and the key of each request, and may return a later time to send it.</summary>
    public Func<string, string, Instant>? SendingTime { get; init; }

    /// <summary>Gets the key and the bytes of each read, and may change these.</summary>
    public Action<string, Memory<byte>>? Garble { get; init; }

    public EngineOp<StoreResult> Put(string key, ReadOnlyMemory<byte> content)
    {
        var bytes = content.ToArray();
        if (shard.IsAlive)
        {
            store.Sending?.Invoke(shard.Id.Node, key, bytes);
        }
        return Send("put", key, () => _bucket.Put(key, bytes));
    }

    public EngineOp<StoreResult> Read(string key, long offset, params Memory<byte>[] into)
    {
        var read = new EngineOp<StoreResult>(shard);
        store.Send(shard, () => _bucket.Objects.GetValueOrDefault(key), Respond, sentAt: Tell("read", key));
        return read;

        void Respond(byte[]? content, StoreResult outcome)
        {
            var rest = content.AsSpan((int)long.Min(offset, content?.Length ?? 0));
            var count = 0;
            foreach (var buffer in into)
            {
                var part = rest.Slice(count, int.Min(rest.Length - count, buffer.Length));
                part.CopyTo(buffer.Span);
                Garble?.Invoke(key, buffer[..part.Length]);
                count += part.Length;
            }
            var isMissing = outcome.IsOk && content is null;
            read.Complete(isMissing ? StoreResult.NotFound : outcome with { Count = count });
        }
    }

    public EngineOp<StoreResult> Delete(string key) => Send("delete", key, () => _bucket.Delete(key));

    public EngineOp<StoreListing> List(StoreEntryKind kind, string folder, string? page)
    {
        var listed = new EngineOp<StoreListing>(shard);
        store.Send(
            shard,
            () => _bucket.List(kind, folder, page),
            (listing, outcome) => listed.Complete(listing ?? new StoreListing(outcome, [])),
            sentAt: Tell("list", folder));
        return listed;
    }

    public EngineOp<StoreResult> BeginUpload(string key) =>
        Send("begin", key, () => _bucket.BeginUpload(key));

    public EngineOp<StoreResult> PutPart(StoreUpload upload, int number, ReadOnlyMemory<byte> content)
    {
        var bytes = content.ToArray();
        return Send("part", upload.Key, () => _bucket.PutPart(upload, number, bytes));
    }

    public EngineOp<StoreResult> CompleteUpload(StoreUpload upload, IReadOnlyList<string> tags)
    {
        string[] sent = [.. tags];
        return Send("complete", upload.Key, () => _bucket.CompleteUpload(upload, sent));
    }

    public EngineOp<StoreResult> AbortUpload(StoreUpload upload) =>
        Send("abort", upload.Key, () => _bucket.AbortUpload(upload));

    private EngineOp<StoreResult> Send(string verb, string key, Func<StoreResult> apply)
    {
        var sent = new EngineOp<StoreResult>(shard);
        store.Send(
            shard,
            apply,
            (result, outcome) => sent.Complete(outcome.IsOk ? result : outcome),
            isWrite: verb is not ("delete" or "abort"),
            sentAt: Tell(verb, key));
        return sent;
    }

    /// <summary>Traces a request, and returns the time at which it leaves.</summary>
    private Instant Tell(string verb, string key)
    {
        shard.Trace.EmitIfListening(new StoreRequestSent(verb, key));
        return SendingTime?.Invoke(verb, key) ?? default;
    }
}

/// <summary>A node has sent a request to the simulated object store.</summary>
internal readonly record struct StoreRequestSent(string Verb, string Key) : ITraceEvent
{
    public string Name => "store-request-sent";

    public void Describe(ITraceFields fields)
    {
        fields.Add("verb", Verb);
        fields.Add("key", Key);
    }
}
