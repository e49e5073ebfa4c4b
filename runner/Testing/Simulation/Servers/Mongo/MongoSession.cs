using System.Collections.Generic;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>One simulated connection to MongoDB. Lets its commands wait in virtual time.</summary>
internal sealed class MongoSession(MongoServer server, BridgedPeer peer) : BridgedSession(server, peer)
{
    private const long AwaitDataMs = 1_000;    // the server's default for a getMore

    private readonly MongoServer _server = server;
    private Wait? _wait;    // not null while the session is in the server's list of waiting ones

    private MongoEngine Engine => _server.Engine;

    /// <summary>Called after a write or the end of a transaction.</summary>
    public void TryAgain()
    {
        if (_wait is { } wait)
        {
            Try(wait.Request);
        }
    }

    protected override void Execute(BridgedRequest request)
    {
        var own = (MongoRequest)request;
        if (_server.Outage is not null)
        {
            End();    // as a server that shuts down or has too many connections
        }
        else if (own.Command.Kind == MongoCommandKind.Local)
        {
            Answer(own, Engine.Stabilize(Engine.Catalog.Describe(own.Command, this)));
        }
        else
        {
            Try(own);
        }
    }

    protected override void Fail(BridgedRequest request, CallFailure how)
    {
        var own = (MongoRequest)request;
        var (command, faults) = (own.Command, _server.Faults);
        if (!faults.IsRetry(command) && _server.PartialWrites.TryFail(command, how, Client) is { } partial)
        {
            faults.OnEffect(command);
            Answer(own, Engine.Stabilize(partial.Reply), partial.Effect);
        }
        else
        {
            Answer(own, Engine.Stabilize(faults.Fail(command, how)));
        }
    }

    protected override void OnEnded() => EndWait();

    /// <summary>A write goes on without its client, but a cursor stops waiting.</summary>
    protected override void OnClientClosed()
    {
        if (_wait?.Request.Command.Kind == MongoCommandKind.More)
        {
            End();
        }
    }

    private void Try(MongoRequest request)
    {
        var command = request.Command;
        var limitMs = command.Body.Number("maxTimeMS");
        var overtaken = _server.Upserts.TryOvertake(command, request.Call);
        var (reply, blockers) = Engine.Run(overtaken ?? command, Client);
        if (reply is null)
        {
            OnBlocked(request, blockers);
            var late = MongoErrors.Of(MongoCode.MaxTimeMSExpired, "operation exceeded time limit");
            BeginWait(new Wait(request, late), limitMs > 0 ? limitMs : null);
        }
        else if (Engine.Cursors.Awaits(command) && MongoReplies.BatchOf(reply) is [])
        {
            BeginWait(new Wait(request, reply), limitMs ?? AwaitDataMs);
        }
        else
        {
            EndWait();
            if (overtaken is not null && MongoReplies.ErrorOf(reply) is null)
            {
                Client.Journal.OnAftermath(
                    request.Call!.Node,
                    $"the upsert of {Client.Name} inserted a second document, because no unique index "
                        + "covers its filter");
            }
            OnExecuted(request, reply);
        }
    }

    private void OnBlocked(MongoRequest request, List<MongoTransaction> blockers)
    {
        foreach (var blocker in _wait is null ? blockers : [])
        {
            blocker.ConflictCount++;
            Client.Aimed.Races.OnBlocked(request.Call, blocker.Client);
        }
    }

    private void OnExecuted(MongoRequest request, BsonFields reply)
    {
        if (request.Call is { } call)
        {
            _server.Faults.OnExecuted(request.Command, call);
        }
        _server.Upserts.OnExecuted(request.Command, reply);
        var isConflict = MongoReplies.CodeOf(reply) == MongoCode.WriteConflict;
        var delayMs = isConflict ? _server.Faults.OnConflict(request.Command, request.Call) : 0;
        if (delayMs > 0)
        {
            _server.After(delayMs, () => Answer(request, reply));
        }
        else
        {
            Answer(request, reply);
        }
    }

    /// <summary>A command that waits already keeps its place and its deadline.</summary>
    private void BeginWait(Wait wait, long? limitMs)
    {
        var earlier = _wait;
        Client.Process.Scheduler.Assert(earlier is null || earlier.Request == wait.Request);
        _wait = wait;
        if (earlier is null)
        {
            _server.Waiting.Add(this);
        }
        if (earlier is null && limitMs is { } ms)
        {
            _server.After(ms, () => OnTimeout(wait.Request));
        }
    }

    private void OnTimeout(MongoRequest request)
    {
        if (_wait is not { } wait || wait.Request != request)
        {
            return;
        }
        EndWait();
        if (request.Command.Kind != MongoCommandKind.More)
        {
            Client.Aimed.Races.OnWaitTimedOut(request.Call);
        }
        Answer(request, wait.LateReply);
    }

    private void EndWait()
    {
        var wasListed = _server.Waiting.Remove(this);
        Client.Process.Scheduler.Assert(wasListed == _wait is not null);
        _wait = null;
    }

    private void Answer(MongoRequest request, BsonFields reply, string effect = "")
    {
        var bytes = request.Message.WantsResponse ? request.Message.Response(reply) : [];
        Respond(request, bytes, _server.Words.OnAnswered(request.Command, reply) + effect);
    }

    /// <summary>A waiting command, and its response if its time runs out.</summary>
    private sealed record Wait(MongoRequest Request, BsonFields LateReply);
}
