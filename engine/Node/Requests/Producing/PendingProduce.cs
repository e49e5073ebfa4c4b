using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests;

/// <summary>
/// A Produce request that waits for its appends. It responds when every partition has a result or the timeout
/// expires. With acks=0 it waits for the writes without a timeout and sends no response, so that unwritten
/// records still apply backpressure to the client.
/// </summary>
internal sealed class PendingProduce(
    NodeContext node, Exchange exchange, DeadlineQueue<PendingProduce> deadlines, short acks)
    : IAppendWaiter, IAbandonable
{
    private const short FirstVersionWithStorageError = 4;
    private const short FirstVersionWithLeaders = 10;

    /// <summary>
    /// The minimum timeout. In Kafka the request's timeout covers only the wait for followers, not the
    /// leader's own write. The write therefore gets this long even if the request's timeout is 0.
    /// </summary>
    private const int WriteMs = 1_000;

    private readonly ProduceResponse _response = new();

    // The response entry of each accepted batch, or null once its append has a result. OnWritten and
    // OnCommitted get the index as their tag.
    private readonly List<ProduceResponsePartitionProduceResponse?> _waiting = [];
    private HashSet<int>? _withheld;      // the tags that await their commit despite acks=1
    private int _missing;                 // the number of appends without a result
    private int _unwritten;
    private int _recordErrorsLeft = Limits.RecordErrorsPerResponse;
    private bool _isComplete;             // all partitions of the request have been added
    private bool _hasResponse;
    private bool _hasError;
    private HeapHandle _deadline;

    public void AddTopic(string name, Uuid id) =>
        _response.Responses.Add(new ProduceResponseTopicProduceResponse { Name = name, TopicId = id });

    /// <summary>
    /// Adds a partition's result to the last added topic. The partition may be null only for a rejected
    /// batch.
    /// </summary>
    public void AddPartition(int index, Partition? partition, in ProduceOutcome outcome)
    {
        var reply = new ProduceResponsePartitionProduceResponse
        {
            Index = index,
            BaseOffset = outcome.BaseOffset.Value,
            LogAppendTimeMs = outcome.LogAppendTimeMs,
            LogStartOffset = outcome.LogStartOffset.Value,
        };
        _response.Responses[^1].PartitionResponses.Add(reply);
        if (outcome.Error == ErrorCode.None)
        {
            _waiting.Add(reply);
            WaitFor(partition!, outcome.EndOffset, _waiting.Count - 1);
            return;
        }
        Fail(reply, outcome.Error, outcome.Message);
        foreach (var flaw in outcome.RecordErrors.Take(_recordErrorsLeft))
        {
            _recordErrorsLeft--;
            reply.RecordErrors.Add(new ProduceResponseBatchIndexAndErrorMessage
            {
                BatchIndex = flaw.BatchIndex,
                BatchIndexErrorMessage = flaw.Message,
            });
        }
    }

    /// <summary>Called after all partitions have been added. Responds now or starts waiting.</summary>
    public void Complete(int timeoutMs)
    {
        _isComplete = true;
        exchange.ReleaseRequest();
        RespondIfDone();
        if (!_hasResponse)
        {
            exchange.SetWaiter(this);
            var due = node.Shard.Now.PlusMs(Math.Max(WriteMs, timeoutMs));
            _deadline = acks == 0 ? default : deadlines.Add(due, this);
        }
    }

    /// <summary>
    /// Called when one batch is written. After the last batch, removes the request from the server's backlog
    /// of unwritten bytes, which blocks all Produce requests when it is full. This happens before the commit,
    /// so that slow followers delay no other client.
    /// </summary>
    public void OnWritten(int tag, ErrorCode error)
    {
        _unwritten--;
        if (_unwritten == 0)
        {
            exchange.Scheduler.RemoveFromBacklog(exchange.RequestBytes);
        }
        if (acks != -1 && _withheld?.Contains(tag) != true)
        {
            Finish(tag, error);
        }
    }

    public void OnCommitted(int tag, ErrorCode error) => Finish(tag, error);

    /// <summary>
    /// Fails the waiting appends with REQUEST_TIMED_OUT. They may still be committed later.
    /// </summary>
    public void OnDeadline()
    {
        foreach (var reply in _waiting)
        {
            if (reply is not null)
            {
                var offset = reply.BaseOffset;
                Fail(reply, ErrorCode.RequestTimedOut, null);
                reply.BaseOffset = offset;
            }
        }
        Respond();
    }

    public void OnAbandoned()
    {
        if (!_hasResponse)
        {
            _hasResponse = true;
            deadlines.Remove(_deadline);
            exchange.RespondNothing();
        }
    }

    /// <summary>
    /// Registers a wait until the partition is written up to <paramref name="end"/> and, with acks=all,
    /// committed.
    /// </summary>
    private void WaitFor(Partition partition, Offset end, int tag)
    {
        if (_unwritten == 0)
        {
            exchange.Scheduler.AddToBacklog(exchange.RequestBytes);
        }
        _unwritten++;
        _missing++;
        var isWithheld = acks == 1 && !node.Self.EarlyAcks.TryBegin(partition, end);
        if (isWithheld)
        {
            (_withheld ??= []).Add(tag);
        }
        partition.Waits.For(end, isCommitted: false, this, tag);
        if (acks == -1 || isWithheld)
        {
            partition.Waits.For(end, isCommitted: true, this, tag);
        }
    }

    private void Finish(int tag, ErrorCode error)
    {
        _missing--;
        if (_hasResponse)
        {
            return;
        }
        var reply = _waiting[tag]!;
        _waiting[tag] = null;
        if (error != ErrorCode.None)
        {
            Fail(reply, error, null);
            reply.LogStartOffset = -1;
        }
        RespondIfDone();
    }

    private void Fail(ProduceResponsePartitionProduceResponse reply, ErrorCode error, string? message)
    {
        _hasError = true;
        if (exchange.IsMeasured)
        {
            node.Shard.Trace.Emit(new PartitionRefused(ApiKey.Produce, error));
        }
        reply.ErrorCode = StorageErrors.FitVersion(error, exchange.Version, FirstVersionWithStorageError);
        reply.ErrorMessage = message;
        reply.BaseOffset = -1;
        reply.LogAppendTimeMs = -1;
    }

    private void RespondIfDone()
    {
        if (_isComplete && _missing == 0 && !_hasResponse)
        {
            deadlines.Remove(_deadline);
            Respond();
        }
    }

    /// <summary>
    /// Sends the response. With acks=0 there is none, so an error is reported by closing the connection.
    /// </summary>
    private void Respond()
    {
        _hasResponse = true;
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
            foreach (var reply in topic.PartitionResponses)
            {
                if (LeaderHints.AreWanted(reply.ErrorCode))
                {
                    var (leader, epoch) = hints.Of(topic.TopicId, topic.Name, reply.Index);
                    reply.CurrentLeader = new ProduceResponseLeaderIdAndEpoch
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
