using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Writes a stream of bytes to an object, with one request if the bytes fit into one part. All parts but the
/// last have the same size, because some S3 servers need that. Call <see cref="Release"/> at the end.
/// </summary>
internal sealed class ObjectWriter(IShard shard, IObjectStore store, string key)
{
    private const int FirstBytes = 64 * 1024;    // a small segment needs no buffer for a whole part

    private readonly List<string> _tags = [];
    private Lease _part = shard.Buffers.Rent(int.Min(FirstBytes, shard.Knobs.TierPartBytes));
    private StoreUpload? _upload;
    private int _count;

    /// <summary>Returns the problem, or null.</summary>
    public async EngineTask<string?> Write(ReadOnlyMemory<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            if (_count == shard.Knobs.TierPartBytes && await SendPart() is { } problem)
            {
                return problem;
            }
            var count = int.Min(bytes.Length, shard.Knobs.TierPartBytes - _count);
            if (_count + count > _part.Capacity)
            {
                Grow();
            }
            bytes[..count].CopyTo(_part.Memory[_count..]);
            _count += count;
            bytes = bytes[count..];
        }
        return null;
    }

    /// <summary>Returns null if the object is stored whole, and otherwise the problem.</summary>
    public async EngineTask<string?> Complete() => _upload is not { } upload
        ? ProblemOf(await store.Put(key, _part.Memory[.._count]))
        : await SendPart() ?? ProblemOf(await store.CompleteUpload(upload, _tags));

    public void Release() => _part.Release();

    private void Grow()
    {
        var whole = shard.Buffers.Rent(shard.Knobs.TierPartBytes);
        _part.Memory[.._count].CopyTo(whole.Memory);
        _part.Release();
        _part = whole;
    }

    private async EngineTask<string?> SendPart()
    {
        if (_upload is null)
        {
            var begun = await store.BeginUpload(key);
            if (!begun.IsOk)
            {
                return ProblemOf(begun);
            }
            shard.Trace.Mark("tier-upload-in-parts");
            _upload = new StoreUpload(key, begun.Tag!);
        }
        var sent = await store.PutPart(_upload.Value, _tags.Count + 1, _part.Memory[.._count]);
        if (sent.IsOk)
        {
            _tags.Add(sent.Tag!);
            _count = 0;
        }
        return ProblemOf(sent);
    }

    private static string? ProblemOf(StoreResult result) =>
        result.IsOk ? null : result.Problem ?? "the store has lost an upload";
}
