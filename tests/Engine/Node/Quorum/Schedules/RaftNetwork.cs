using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Node.Quorum;

namespace Testbed.Tests.Engine.Node.Quorum;

/// <summary>
/// All messages that are on their way; they arrive in any order. Knows the time, which is the same
/// everywhere.
/// </summary>
internal sealed class RaftNetwork
{
    private readonly List<RaftMessage> _onTheWay = [];
    private readonly List<RaftMessage> _questions = [];    // by token
    private readonly HashSet<(int, int)> _cuts = [];       // from, to

    public Instant Now { get; set; }

    public int Count => _onTheWay.Count;

    public void Send(RaftMessage message) => _onTheWay.Add(message);

    public void Answer(long token, QuorumResponse answer) =>
        Send(Question(token) with { IsAnswer = true, Answer = answer });

    public RaftMessage Question(long token) => _questions[(int)token];

    /// <summary>The token under which the question can be answered.</summary>
    public long Keep(RaftMessage question)
    {
        _questions.Add(question);
        return _questions.Count - 1;
    }

    public RaftMessage Take(int index)
    {
        var message = _onTheWay[index];
        _onTheWay.RemoveAt(index);
        return message;
    }

    public void Repeat(int index) => _onTheWay.Add(_onTheWay[index]);

    public void LoseAll() => _onTheWay.Clear();

    public void Cut(int from, int to) => _cuts.Add((from, to));

    public void Mend() => _cuts.Clear();

    public bool IsCut(RaftMessage message)
    {
        var (from, to) = message.IsAnswer ? (message.Asked, message.Asker) : (message.Asker, message.Asked);
        return _cuts.Contains((from.Value, to.Value));
    }
}
