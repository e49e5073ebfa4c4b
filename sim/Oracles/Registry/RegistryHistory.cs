using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Text.Json;
using Testbed.Node.Authorization;
using Testbed.Node.Registry;

namespace Testbed.Sim.Oracles;

/// <summary>
/// The states of the <see cref="ModelRegistry"/> after each committed batch of its topic. A batch only tells
/// which request has won. The model computes the effect from that request.
/// </summary>
internal sealed class RegistryHistory
{
    private readonly List<(RegistryCall Call, long Offset, RegistryRecord[] Records)> _attempts = [];
    private readonly List<ForeignRecord> _foreign = [];

    /// <summary>The oldest first.</summary>
    public List<RegistryStep> Steps { get; } = [new(new(), End: 0, Writers: [])];

    public int ForeignCount => _foreign.Count;

    public long End => Steps[^1].End;

    public ModelRegistry Latest => Steps[^1].State;

    /// <summary>Returns the state that a broker gets if it loads these files now.</summary>
    public static RegistryState Load(AuditedReplica files, long end)
    {
        var state = new RegistryState();
        foreach (var (offset, record) in BatchesOf(files, 0, end).SelectMany(static it => it.Records))
        {
            try
            {
                state = new RegistryReplay(record, offset, timestampMs: 0).ApplyTo(state);
            }
            catch (JsonException)
            {
                // A broker skips a malformed record.
            }
        }
        return state;
    }

    /// <summary>Returns the index of the state that the records below an offset give.</summary>
    public int IndexAt(long end) => Steps.FindLastIndex(it => it.End <= end);

    public void OnAttempt(RegistryCall call, long offset, IReadOnlyList<RegistryRecord> records) =>
        _attempts.Add((call, offset, [.. records]));

    public void OnForeign(ForeignRecord record) => _foreign.Add(record);

    /// <summary>Reads a leader's committed batches. Describes the first that has no cause.</summary>
    public string? CatchUp(AuditedReplica files)
    {
        foreach (var (batch, stored) in BatchesOf(files, End, files.Partition.HighWatermark.Value))
        {
            if (Add(batch, stored.ConvertAll(static it => it.Record)) is { } problem)
            {
                return $"the batch at offset {batch.Base} {problem}: {string.Concat(stored)}";
            }
            _attempts.RemoveAll(it => it.Offset < End);
        }
        return null;
    }

    private string? Add(DiskBatch batch, List<RegistryRecord> records)
    {
        if (_foreign.Find(it => records is [var only] && it.Record == only) is { } foreign)
        {
            Steps.Add(new(foreign.Effect(Latest), batch.End.Value, Writers: []));
            return null;
        }
        var writers = _attempts
            .Where(it => it.Offset == batch.Base.Value && !it.Call.IsSettled
                && it.Records.SequenceEqual(records))
            .Select(static it => it.Call).Distinct().ToList();
        if (writers is not [var first, ..])
        {
            return "belongs to no request that may still take effect at this offset";
        }
        if (first.Decide(Latest) is not { Next: { } next })
        {
            return $"is of {first}, which must get {first.Decide(Latest)} and change nothing";
        }
        if (writers is [{ Request.Method: "DELETE" }]
            && Steps.Exists(it => it.Writers.SequenceEqual(writers)))
        {
            return $"repeats {first}";
        }
        Steps.Add(new(next, batch.End.Value, writers));
        return null;
    }

    private static List<(DiskBatch Batch, List<(long Offset, RegistryRecord Record)> Records)> BatchesOf(
        AuditedReplica files, long start, long end) =>
    [
        .. from segment in files.Segments()
           from batch in segment.Batches
           where batch.End.Value > start && batch.End.Value <= end
           select (batch, RecordsOf(batch)),
    ];

    private static List<(long, RegistryRecord)> RecordsOf(DiskBatch stored)
    {
        var reader = stored.Read();
        var records = new List<(long, RegistryRecord)>();
        while (reader.TryRead(out var record))
        {
            var value = record.Value.IsNull ? null : Encoding.UTF8.GetString(record.Value.Bytes);
            var key = Encoding.UTF8.GetString(record.Key.Bytes);
            records.Add((stored.Base.Value + record.OffsetDelta, new(key, value)));
        }
        return records;
    }
}

/// <summary>A state of the registry, and the requests of which one has written its last batch.</summary>
internal sealed record RegistryStep(ModelRegistry State, long End, List<RegistryCall> Writers);

/// <summary>A record that another program writes into the registry's topic.</summary>
internal sealed record ForeignRecord(RegistryRecord Record, Func<ModelRegistry, ModelRegistry> Effect);

/// <summary>A request to one broker's registry, with the ACLs that the broker had at its arrival.</summary>
internal sealed class RegistryCall(RegistryRequest request, Authorizer? acls)
{
    public RegistryRequest Request => request;

    /// <summary>True after a response which says that no further record of the request follows.</summary>
    public bool IsSettled { get; set; }

    public RegistryVerdict Decide(ModelRegistry state) => RegistryContract.Decide(state, request, acls);

    public override string ToString() => $"{request.Method} {request.Target} {request.Body}".TrimEnd();
}
