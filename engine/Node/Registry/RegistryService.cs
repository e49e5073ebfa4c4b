using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Coordinators;
using Testbed.Node.Metadata;
using Testbed.Node.Serving;
using Testbed.Node.Settings;

namespace Testbed.Node.Registry;

/// <summary>
/// The schema registry of one broker. For each request it catches up with the topic, lets
/// <see cref="RegistryCore"/> decide, and appends the records. If another write came first, it starts over.
/// </summary>
internal sealed class RegistryService
{
    public const string Topic = OwnClients.RegistryTopic;

    private const long RetryMs = 50;
    private const long RacePauseMsMax = 4;

    private readonly NodeContext _node;
    private readonly RegistryLinks _links;
    private readonly RegistryTopicReader _reader;
    private readonly RegistryTopicWriter _writer;
    private readonly AsyncLock _writing;    // keeps the writes of this broker from racing with each other

    public RegistryService(NodeContext node, ControllerLink controller, GroupCoordinator groups)
    {
        (_node, _links, _writing) = (node, new RegistryLinks(node), new AsyncLock(node.Shard));
        _reader = new RegistryTopicReader(node, _links);
        _writer = new RegistryTopicWriter(node, _links, controller, groups);
        node.RegistryTroubles = Troubles;
    }

    public long SizeBytes => _reader.View.State.SizeBytes;

    private IShard Shard => _node.Shard;

    public async EngineTask<RegistryResponse> Call(
        RegistryRequest request, IReadOnlyList<ISchemaFormat> formats, RegistryWorker? worker)
    {
        var setting = _node.Settings.Values.Get(Setting.Node.SchemaRegistry);
        if (setting == "off")
        {
            return RegistryResponse.Error(RestError.NoRoute, "The registry is off (schema.registry=off).");
        }
        if (setting == "read-only")
        {
            request = request with { ReadOnlyBy = "schema.registry=read-only" };
        }
        var core = new RegistryCore(request, formats, _node.Security.Authorizer?.Snapshot(), Shard.Memory)
        {
            ClusterId = _node.ClusterId,
        };
        var deadline = Shard.Now.PlusMs(RegistryLimits.RequestMs);
        var response = await Serve(new Pending(core, core.IsCheap ? null : worker, request, deadline));
        Shard.Trace.Emit(new RegistryResponded(request.Method, request.Target, response.Status));
        return response;
    }

    /// <summary>Whether the topic has records of this registry; null if it cannot be read now.</summary>
    public async EngineTask<bool?> HasWritten() =>
        await _reader.CatchUp(Shard.Now.PlusMs(RegistryLimits.CommitMs)) ? _reader.View.HasOwnRecords : null;

    public void Stop() => _links.Stop();

    private IEnumerable<NodeTrouble> Troubles() => _reader.View.Skipped.Values
        .OrderBy(static it => it.Offset).Take(1)
        .Select(static it => new NodeTrouble(
            NodeTrouble.SchemaSkipped,
            Topic,
            $"the schema registry skips the record at offset {it.Offset} of {Topic}: {it.Problem}",
            "Check the schemas of that subject, and then write a tombstone with the record's key"));

    private static RegistryResponse Failure(RestError error, string action, string problem) =>
        RegistryResponse.Error(error, $"The registry cannot {action} the topic {Topic}: {problem}.");

    private async EngineTask<RegistryResponse> Serve(Pending call)
    {
        // Associations come only with a topic that was taken over, so any loaded view has them.
        var needsState = call.Core.NeedsState
            || (call.Core.AsksForAssociations && _reader.View.End == 0 && _node.Image.Topic(Topic) != null);
        if (call.Core.NamesOneSchema && IsKnown(await Decide(call)))
        {
            // Consumers get a known schema also during an outage.
            await _reader.CatchUp(Shard.Now.PlusMs(_reader.IsFailing ? 0 : RegistryLimits.KnownSchemaMs));
        }
        else if (needsState && !await _reader.CatchUp(call.Deadline))
        {
            return Failure(RestError.Timeout, "read", _reader.Problem ?? "it is still being loaded");
        }
        var decision = await Decide(call);
        if (decision.Denial is { } denial)
        {
            Shard.Trace.Emit(denial);
        }
        if (decision.Records is [])
        {
            return decision.Response;
        }
        await _writing.Take();
        var response = await Write(call);
        _writing.End();
        return response;
    }

    /// <summary>After a fallback, an unread record of another context could give another schema.</summary>
    private static bool IsKnown(RegistryDecision decision) =>
        decision is { Response.Status: 200, IsFallback: false };

    private async EngineTask<RegistryResponse> Write(Pending call)
    {
        var problem = "too many requests are waiting";
        long? doubtfulEnd = null;    // where an earlier attempt may have been stored
        var race = new DoublingPause(RacePauseMsMax, 2 * RetryMs);
        while (Shard.Now < call.Deadline && !_links.IsStopped)
        {
            var decision = await Decide(call);
            var view = call.Decided!.Value.View;
            if (view.End > doubtfulEnd
                && (call.Request.Method == "DELETE" || decision.Response.Status != 200))
            {
                // A second deletion could hit another version, and a refusal could be untrue.
                Shard.Trace.Mark("registry-outcome-unknown");
                break;
            }
            if (decision.Records is [])
            {
                return decision.Response;
            }
            Invariant.Assert(decision.Response.Status is 200 or 204);
            Shard.Trace.EmitIfListening(new RegistryAppending(call.Request, view.End, decision.Records));
            if (await _writer.Append(view, decision.Records) is not { } failure)
            {
                // The next write needs these records, and so does a consumer during an outage.
                await _reader.CatchUp(Shard.Now.PlusMs(RegistryLimits.KnownSchemaMs));
                return decision.Response;
            }
            if (failure.Final is { } error)
            {
                return Failure(error, "write to", failure.Problem);
            }
            Shard.Trace.Mark(failure.IsLostRace ? "registry-race-lost" : "registry-write-retried");
            doubtfulEnd ??= failure.MayBeStored ? view.End : null;
            await Shard.Delay(failure.IsLostRace ? Shard.Random(Topic).Between(1, race.NextMs()) : RetryMs);
            await _reader.CatchUp(call.Deadline);
            if (_reader.View.End > view.End)
            {
                race.Reset();    // until the winner's batch is committed, each attempt must lose
            }
            problem = _reader.Problem ?? failure.Problem;
        }
        var doubt = doubtfulEnd is null ? "" : ". The change may still take effect";
        return Failure(RestError.Timeout, "write to", problem + doubt);
    }

    /// <summary>Decides on the newest view, unless the last decision already has.</summary>
    private async EngineTask<RegistryDecision> Decide(Pending call)
    {
        var view = _reader.View;
        if (call.Decided is not { } last || !ReferenceEquals(last.View, view))
        {
            last = (view, call.Worker is { } worker
                ? await worker(() => call.Core.Decide(view.State))
                : call.Core.Decide(view.State));
            call.Decided = last;
        }
        return last.Decision;
    }

    private sealed record Pending(
        RegistryCore Core, RegistryWorker? Worker, RegistryRequest Request, Instant Deadline)
    {
        public (RegistryView View, RegistryDecision Decision)? Decided { get; set; }
    }
}

/// <summary>Runs decisions outside the shard, one at a time, and completes each on the shard.</summary>
internal delegate EngineOp<RegistryDecision> RegistryWorker(Func<RegistryDecision> decide);
