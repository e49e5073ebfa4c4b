using System.Collections.Generic;
using Testbed.Sim.Faults;

namespace Testbed.Testing.Simulation;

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
        Answer(own, Engine.Stabilize(_server.Faults.Fail(own.Command, how)));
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
        var (reply, blockers) = Engine.Run(command, Client);
        if (reply is null)
        {
            OnBlocked(request, blockers);
            var late = MongoReplies.Error(MongoCode.MaxTimeMSExpired, "operation exceeded time limit");
            BeginWait(new Wait(request, late), limitMs > 0 ? limitMs : null);
        }
        else if (Engine.Cursors.Awaits(command) && MongoReplies.BatchOf(reply) is [])
        {
            BeginWait(new Wait(request, reply), limitMs ?? AwaitDataMs);
        }
        else
        {
            EndWait();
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

    private void Answer(MongoRequest request, BsonFields reply)
    {
        var bytes = request.Message.WantsResponse ? request.Message.Response(reply) : [];
        Respond(request, bytes, _server.Words.OnAnswered(request.Command, reply));
    }

    /// <summary>A waiting command, and its response if its time runs out.</summary>
    private sealed record Wait(MongoRequest Request, BsonFields LateReply);
}
