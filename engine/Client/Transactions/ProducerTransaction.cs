using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>
/// One transaction of a <see cref="TransactionalProducer"/>. Remembers its first failure, sends its offsets
/// and ends it. With the old protocol, it also adds each partition and group before the first write.
/// </summary>
internal sealed class ProducerTransaction(
    ClusterClient cluster, TransactionalRequests requests, ProducerIdentity identity, bool isVersion2)
{
    private readonly HashSet<TopicPartition> _added = [];
    private readonly SortedSet<TopicPartition> _wanted = [];    // have a batch that waits for the addition
    private readonly HashSet<string> _addedGroups = [];

    // Offsets that are not confirmed as stored. The transaction cannot commit until they are sent again.
    private readonly HashSet<(string GroupId, TopicPartition Partition, Offset Offset)> _unconfirmed = [];
    private readonly WaitList _addEnds = new(cluster.Shard);
    private bool _isAdding;
    private bool _isStarted;    // a request was sent that may have opened the transaction at the coordinator
    private bool _isInDoubt;    // a request to a coordinator may still arrive there

    public ProducerIdentity Identity => identity;

    public bool IsVersion2 => isVersion2;

    /// <summary>The reason why the transaction cannot commit; Ok if there is none.</summary>
    public TransactionalResult Failure { get; private set; }

    public bool HasFailed => !Failure.IsOk;

    /// <summary>True if a request to commit may have taken effect without a successful response.</summary>
    public bool MayBeCommitted { get; private set; }

    /// <summary>
    /// The producer id and epoch for the next transaction, valid after the end. None if the producer needs a
    /// new epoch first. The old protocol reuses the epoch, except after a failure or a request with an
    /// unknown outcome. With the same epoch, a failed batch would leave a sequence gap, and a delayed request
    /// would act on the next transaction (KAFKA-17754).
    /// </summary>
    public ProducerIdentity NextIdentity { get; private set; } = ProducerIdentity.None;

    /// <summary>Records a failure. The first one is kept, unless a later one ends the producer.</summary>
    public void Fail(TransactionalResult failure)
    {
        Invariant.Assert(!failure.IsOk);
        if (!HasFailed || (failure.IsFinal && !Failure.IsFinal))
        {
            Failure = failure;
        }
    }

    /// <summary>Called by the producer when the result of a record is decided.</summary>
    public void OnProduced(in ProduceResult result)
    {
        if (!result.IsStored)
        {
            Fail(TransactionalVerdicts.OfWrite(result.Error));
        }
    }

    /// <summary>
    /// True if a batch may be sent to the partition. Otherwise <see cref="AddWanted"/> adds the partition.
    /// </summary>
    public bool TryWriteTo(TopicPartition partition)
    {
        _isStarted = true;
        if (isVersion2 || _added.Contains(partition))
        {
            return true;
        }
        _wanted.Add(partition);
        return false;
    }

    /// <summary>Starts adding the partitions that batches wait for, and then wakes the sender.</summary>
    public void AddWanted(ProduceSender sender)
    {
        if (_wanted.Count > 0 && !_isAdding && !HasFailed && !cluster.IsClosed)
        {
            _ = Add([.. _wanted], sender);
        }
    }

    public async EngineTask<TransactionalResult> SendOffsets(
        ConsumerGroupIdentity group,
        List<KeyValuePair<TopicPartition, OffsetAndMetadata>> offsets,
        Instant deadline)
    {
        if (group.IsOutsideGroup)
        {
            return Note(TransactionalVerdicts.OfWrite(ErrorCode.UnknownMemberId));
        }
        _isStarted = true;
        var keys = offsets.ConvertAll(one => (group.GroupId, one.Key, one.Value.Offset));
        keys.ForEach(key => _unconfirmed.Add(key));
        if (!isVersion2 && !_addedGroups.Contains(group.GroupId))
        {
            var added = await requests.AddGroup(this, group.GroupId, deadline);
            _isInDoubt |= added.IsInDoubt;
            if (added.Error != ErrorCode.None)
            {
                return Note(TransactionalVerdicts.OfAdd(added.Error));
            }
            _addedGroups.Add(group.GroupId);
        }
        var sent = await requests.CommitOffsets(this, group, offsets, deadline);
        _isInDoubt |= sent.IsInDoubt;
        if (sent.Error == ErrorCode.None)
        {
            keys.ForEach(key => _unconfirmed.Remove(key));
        }
        return Note(TransactionalVerdicts.OfOffsets(sent.Error));
    }

    /// <summary>Commits. Every record of the transaction must have its result.</summary>
    public async EngineTask<TransactionalResult> Commit(Instant deadline)
    {
        if (_unconfirmed.Count > 0)
        {
            Fail(new TransactionalResult(TransactionalStatus.Abortable, ErrorCode.RequestTimedOut));
        }
        return HasFailed
            ? Failure
            : Note(TransactionalVerdicts.OfCommit(await End(isCommit: true, deadline)));
    }

    /// <summary>Aborts. Every record of the transaction must have its result.</summary>
    public async EngineTask<TransactionalResult> Abort(Instant deadline)
    {
        while (_isAdding)
        {
            if (!await _addEnds.Wait(deadline))
            {
                return TransactionalResult.TimedOut;
            }
        }
        if (Failure.IsFinal)
        {
            return Failure;
        }
        var error = await End(isCommit: false, deadline);
        // The old protocol rejects an abort if no addition has reached the coordinator.
        var wasNeverOpen =
            error == ErrorCode.InvalidTxnState && !isVersion2 && _added.Count + _addedGroups.Count == 0;
        return wasNeverOpen ? TransactionalResult.Ok : Note(TransactionalVerdicts.OfControl(error));
    }

    private async EngineTask<ErrorCode> End(bool isCommit, Instant deadline)
    {
        if (!_isStarted)
        {
            NextIdentity = HasFailed ? ProducerIdentity.None : identity;
            return ErrorCode.None;
        }
        var ended = await requests.End(this, isCommit, deadline);
        _isInDoubt |= ended.IsInDoubt;
        MayBeCommitted |= isCommit && ended.IsInDoubt;
        if (ended is { Error: ErrorCode.None, Response: { } response })
        {
            var kept = HasFailed || _isInDoubt ? ProducerIdentity.None : identity;
            var given = new ProducerIdentity(new ProducerId(response.ProducerId), response.ProducerEpoch);
            NextIdentity = isVersion2 ? given : kept;
        }
        return ended.Error;
    }

    private async EngineTask Add(List<TopicPartition> partitions, ProduceSender sender)
    {
        _isAdding = true;
        var deadline = cluster.Shard.Now.PlusMs(cluster.Options.RequestTimeoutMs);
        var added = await requests.AddPartitions(this, partitions, deadline);
        _isInDoubt |= added.IsInDoubt;
        if (Note(TransactionalVerdicts.OfAdd(added.Error)).IsOk)
        {
            partitions.ForEach(partition => _added.Add(partition));
            partitions.ForEach(partition => _wanted.Remove(partition));
        }
        else if (!HasFailed)
        {
            // The delivery timeout of the waiting batches bounds these retries.
            await cluster.Shard.Delay(cluster.Options.RetryBackoffMs);
        }
        _isAdding = false;
        _addEnds.WakeAll();
        sender.PostTurn();
    }

    /// <summary>Fails the transaction unless the result is a success or a timeout.</summary>
    private TransactionalResult Note(TransactionalResult result)
    {
        if (result.Status is not (TransactionalStatus.Ok or TransactionalStatus.TimedOut))
        {
            Fail(result);
        }
        return result;
    }
}
