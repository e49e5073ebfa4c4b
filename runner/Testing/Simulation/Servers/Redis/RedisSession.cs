using System;
using Testbed.Sim.Faults;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Joins a simulated connection to the run's Redis, and gives the errors of faults.</summary>
internal sealed class RedisSession : BridgedSession, IDisposable
{
    // Redis gives this error for almost any command, without an effect, while another client's script runs.
    private static readonly RespValue Busy = RespValue.Error(
        "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.");

    private static readonly RespValue Loading =
        RespValue.Error("LOADING Redis is loading the dataset in memory");

    private static readonly RespValue Full = RespValue.Error("ERR max number of clients reached");

    private readonly RedisServer _server;
    private readonly RedisConnection _connection;
    private bool _isClosing;

    public RedisSession(RedisServer server, BridgedPeer peer)
        : base(server, peer)
    {
        _server = server;
        _connection = new(server.Engine, peer.Number, message => Push(message.ToBytes(_connection!.IsResp3)));
    }

    public void Dispose() => _connection.Dispose();

    protected override void Execute(BridgedRequest request)
    {
        var words = ((RedisRequest)request).Words;
        if (_server.Outage is CallFailure.Throttled)
        {
            Push(Full.ToBytes(isResp3: false));
            End();
        }
        else if (_server.Outage is CallFailure.Unavailable && NeedsData(words))
        {
            Answer(request, _connection.Reject(words, Loading));
        }
        else
        {
            Perform(request, words);
        }
    }

    protected override void Fail(BridgedRequest request, CallFailure how) =>
        Answer(request, _connection.Reject(((RedisRequest)request).Words, Busy));

    protected override void OnEnded() => Dispose();

    /// <summary>Redis notices a closed connection also while its command waits.</summary>
    protected override void OnClientClosed()
    {
        _isClosing = true;
        if (_connection.IsWaiting)
        {
            End();
        }
    }

    private bool NeedsData(string[] words) =>
        _server.Engine.Catalogue.Reject(words) is null && !_server.Engine.Catalogue.HasFlag(words, "loading");

    private void Perform(BridgedRequest request, string[] words)
    {
        try
        {
            _connection.Execute(words, response => Answer(request, response));
        }
        catch (RedisRefusalException refusal)
        {
            _server.FailRun($"{Client.Name} {refusal.Message}");
        }
        if (words.Option(0) == "QUIT" || (_isClosing && _connection.IsWaiting))
        {
            End();
        }
    }

    private void Answer(BridgedRequest request, RespValue response) => Respond(
        request,
        response.ToBytes(_connection.IsResp3),
        RedisAccess.ResultOf(((RedisRequest)request).Words, response));
}
