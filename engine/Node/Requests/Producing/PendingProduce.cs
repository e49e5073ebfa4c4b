using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Replication;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests.Producing;

/// <summary>
/// A produce request on its way to its acknowledgement: one answer a partition, filled in as the appends
/// commit. It answers when none is missing, or when its time is up; with acks=0 it waits too, for as long as
/// it takes, and answers nothing: the client is held back by what is not written yet.
/// </summary>
internal sealed class PendingProduce(
    NodeContext node, Exchange exchange, DeadlineQueue<PendingProduce> deadlines, short acks)
    : IAppendWaiter, IAbandonable
{
    private const short FirstVersionWithStorageError = 4;
    private const short FirstVersionWithLeaders = 10;

    /// <summary>
    /// A client's timeout bounds how long followers may take. The leader's own write does not count against
    /// it in Kafka, so it gets at least this long, also from clients that would not wait at all.
    /// </summary>
    private const int WriteMs = 1_000;

    private readonly ProduceResponse _response = new();
    private readonly List<ProduceResponsePartitionProduceResponse> _answers = [];    // by tag
    private readonly List<bool> _isWaiting = [];    // by tag: not committed yet
    private int _missing;                 // appends whose fate is not known
    private int _unwritten;
    private bool _isComplete;             // all partitions have been looked at
    private bool _isAnswered;
    private bool _hasError;
    private HeapHandle _deadline;

    public void AddTopic(string name, Uuid id) =>
        _response.Responses.Add(new ProduceResponseTopicProduceResponse { Name = name, TopicId = id });

    /// <summary>Adds a row to the last topic. The partition may be null only for a refused batch.</summary>
    public void AddPartition(int index, Partition? partition, in AppendOutcome outcome)
    {
        var answer = new ProduceResponsePartitionProduceResponse
        {
            Index = index,
            BaseOffset = outcome.BaseOffset.Value,
            LogAppendTimeMs = outcome.LogAppendTimeMs,
            LogStartOffset = outcome.LogStartOffset.Value,
        };
        _response.Responses[^1].PartitionResponses.Add(answer);
        if (outcome.Error == ErrorCode.None)
        {
            _answers.Add(answer);
            _isWaiting.Add(true);
            WaitFor(partition!, outcome.EndOffset, _answers.Count - 1);
            return;
        }
        Fail(answer, outcome.Error, outcome.Message);
        foreach (var flaw in outcome.RecordErrors)
        {
            answer.RecordErrors.Add(new ProduceResponseBatchIndexAndErrorMessage
            {
                BatchIndex = flaw.BatchIndex,
                BatchIndexErrorMessage = flaw.Message,
            });
        }
    }

    /// <summary>Every partition of the request has been looked at.</summary>
    public void Complete(int timeoutMs)
    {
        _isComplete = true;
        exchange.ForgetRequest();
        AnswerIfDone();
        if (!_isAnswered)
        {
            exchange.WaitBy(this);
            var due = node.Shard.Now.PlusMs(Math.Max(WriteMs, timeoutMs));
            _deadline = acks == 0 ? default : deadlines.Add(due, this);
        }
    }

    /// <summary>A written request leaves the backlog, so that slow followers delay no other client.</summary>
    public void OnWritten(int tag, ErrorCode error)
    {
        _unwritten--;
        if (_unwritten == 0)
        {
            exchange.Server.RemoveFromBacklog(exchange.RequestBytes);
        }
        if (acks != -1)
        {
            Finish(tag, error);
        }
    }

    public void OnCommitted(int tag, ErrorCode error) => Finish(tag, error);

    /// <summary>
    /// The client's timeout is over. What has not committed by now may still do so: its fate is unknown.
    /// </summary>
    public void OnDeadline()
    {
        for (var tag = 0; tag < _answers.Count; tag++)
        {
            if (_isWaiting[tag])
            {
                var offset = _answers[tag].BaseOffset;
                Fail(_answers[tag], ErrorCode.RequestTimedOut, null);
                _answers[tag].BaseOffset = offset;
            }
        }
        Answer();
    }

    public void OnAbandoned()
    {
        if (!_isAnswered)
        {
            _isAnswered = true;
            deadlines.Remove(_deadline);
            exchange.RespondNothing();
        }
    }

    /// <summary>
    /// The answer under this tag waits until the partition has committed up to <paramref name="end"/>, or
    /// written where the client wants no more.
    /// </summary>
    private void WaitFor(Partition partition, Offset end, int tag)
    {
        if (_unwritten == 0)
        {
            exchange.Server.AddToBacklog(exchange.RequestBytes);
        }
        _unwritten++;
        _missing++;
        partition.Waits.For(end, isCommitted: false, this, tag);
        if (acks == -1)
        {
            partition.Waits.For(end, isCommitted: true, this, tag);
        }
    }

    private void Finish(int tag, ErrorCode error)
    {
        _missing--;
        if (_isAnswered)
        {
            return;
        }
        _isWaiting[tag] = false;
        if (error != ErrorCode.None)
        {
            Fail(_answers[tag], error, null);
            _answers[tag].LogStartOffset = -1;
        }
        AnswerIfDone();
    }

    private void Fail(ProduceResponsePartitionProduceResponse answer, ErrorCode error, string? message)
    {
        _hasError = true;
        answer.ErrorCode = StorageErrors.FitVersion(error, exchange.Version, FirstVersionWithStorageError);
        answer.ErrorMessage = message;
        answer.BaseOffset = -1;
        answer.LogAppendTimeMs = -1;
    }

    private void AnswerIfDone()
    {
        if (_isComplete && _missing == 0 && !_isAnswered)
        {
            deadlines.Remove(_deadline);
            Answer();
        }
    }

    /// <summary>With acks=0 there is no response, so only a closed connection can report an error.</summary>
    private void Answer()
    {
        _isAnswered = true;
        if (acks != 0)
        {
            if (_hasError && exchange.Version >= FirstVersionWithLeaders)
            {
                TellLeaders(_response, new LeaderHints(node, exchange.ListenerIndex));
            }
            exchange.Respond(_response);
        }
        else if (_hasError)
        {
            exchange.Disconnect();
        }
        else
        {
            exchange.RespondNothing();
        }
    }

    private static void TellLeaders(ProduceResponse response, LeaderHints hints)
    {
        foreach (var topic in response.Responses)
        {
            foreach (var answer in topic.PartitionResponses)
            {
                if (LeaderHints.AreWanted(answer.ErrorCode))
                {
                    var (leader, epoch) = hints.Of(topic.TopicId, topic.Name, answer.Index);
                    answer.CurrentLeader = new ProduceResponseLeaderIdAndEpoch
                    {
                        LeaderId = leader,
                        LeaderEpoch = epoch,
                    };
                }
            }
        }
        response.NodeEndpoints =
        [
            .. hints.Named.Select(static one => new ProduceResponseNodeEndpoint
            {
                NodeId = one.Broker.Id.Value,
                Host = one.Address.Host,
                Port = one.Address.Port,
                Rack = one.Broker.Rack,
            }),
        ];
    }
}
