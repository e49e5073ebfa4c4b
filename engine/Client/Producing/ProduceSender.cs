using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>
/// Sends ready batches to the partition leaders, with a limited number of requests in flight per broker. The
/// sender is scheduled on the event loop whenever a batch may have become sendable.
/// </summary>
internal sealed class ProduceSender : IWork
{
    private const long TurnToken = 0;
    private const long MetadataToken = 1;
    private const long ThrottleToken = 2;

    private readonly ClusterClient _cluster;
    private readonly ProducerOptions _options;
    private readonly ProduceSettler _settler;
    private readonly IdentitySource _identities;
    private readonly List<ProducerPartition> _listed = [];       // no duplicates
    private readonly Dictionary<int, int> _callsAt = [];         // requests in flight, by node
    private readonly SortedList<int, ProduceCall> _calls = [];    // requests being built, by node
    private readonly Dictionary<int, Instant> _throttled = [];   // end of throttling, by node
    private int _first;                 // rotating start index, so that no partition is always last
    private bool _isTurnPosted;
    private bool _isMetadataAsked;

    public ProduceSender(ClusterClient cluster, ProducerOptions options, IBatchOwner owner)
    {
        _cluster = cluster;
        _options = options;
        _settler = new ProduceSettler(cluster, options, owner, this);
        _identities = new IdentitySource(cluster, this, TurnToken);
    }

    /// <summary>The partitions with pending batches, in the order they were added.</summary>
    public IReadOnlyList<ProducerPartition> Listed => _listed;

    /// <summary>The current or latest transaction; null without a transactional id.</summary>
    public ProducerTransaction? Transaction { get; set; }

    /// <summary>
    /// True if nothing more may be sent. A failed batch moves its partition to the next epoch, but only the
    /// coordinator may change the epoch of a transactional producer.
    /// </summary>
    private bool HasTransactionFailed => Transaction is { HasFailed: true };

    /// <summary>Registers a partition that has pending batches.</summary>
    public void List(ProducerPartition partition)
    {
        if (!partition.IsListed)
        {
            partition.IsListed = true;
            _listed.Add(partition);
        }
    }

    public void PostTurn()
    {
        if (!_isTurnPosted)
        {
            _isTurnPosted = true;
            _cluster.Shard.Post(this, TurnToken);
        }
    }

    /// <summary>
    /// Stops sending and fails the waiting batches. Batches in flight complete when their requests end.
    /// </summary>
    public void Close()
    {
        _settler.IsClosed = true;
        foreach (var partition in _listed)
        {
            _settler.FailAllWaiting(partition, ProduceStatus.Closed, ErrorCode.None);
        }
    }

    public void Run(long token)
    {
        _isTurnPosted &= token != TurnToken;
        _isMetadataAsked &= token != MetadataToken;
        Unlist();
        while (!HasTransactionFailed && FillCalls())
        {
            foreach (var (node, call) in _calls)
            {
                _callsAt[node] = _callsAt.GetValueOrDefault(node) + 1;
                call.Send(_cluster, _options, Transaction);
            }
            _calls.Clear();
        }
        _identities.ForgetRefusal();
        Transaction?.AddWanted(this);
        if (HasTransactionFailed)
        {
            Close();
        }
    }

    public void OnResponse(ProduceCall call)
    {
        _callsAt[call.Node.Value]--;
        _settler.Settle(call);
        PostTurn();
    }

    private void Unlist()
    {
        foreach (var partition in _listed)
        {
            partition.IsListed = partition.HasWork;
        }
        _listed.RemoveAll(partition => !partition.IsListed);
    }

    /// <summary>
    /// Adds at most one batch per partition to new requests. Returns false if no batch was added.
    /// </summary>
    private bool FillCalls()
    {
        _first = _listed.Count == 0 ? 0 : (_first + 1) % _listed.Count;
        for (var i = 0; i < _listed.Count; i++)
        {
            var partition = _listed[(_first + i) % _listed.Count];
            if (partition.NeedsIdentity)
            {
                GiveIdentity(partition);
            }
            if (partition.CanSend(_cluster.Shard.Now))
            {
                AddToCall(partition);
            }
        }
        return _calls.Count > 0;
    }

    private void GiveIdentity(ProducerPartition partition)
    {
        if (Transaction is not null)
        {
            partition.Adopt(Transaction.Identity);
            return;
        }
        _identities.Discard(partition.UsedUpId);
        if (!_identities.Current.IsNone)
        {
            partition.Adopt(_identities.Current);
        }
        else if (_identities.Refusal != ErrorCode.None)
        {
            _settler.FailAllWaiting(partition, ProduceStatus.Refused, _identities.Refusal);
        }
        else
        {
            _identities.Ask();
        }
    }

    private void AddToCall(ProducerPartition partition)
    {
        var leader = _cluster.KnownLeader(partition.Id);
        if (!leader.IsFound)
        {
            OnNoLeader(partition, leader.Error);
            return;
        }
        var node = leader.Leader.Node;
        var isElsewhere = partition.InFlightCount > 0 && partition.InFlightAt != node;
        if (isElsewhere
            || Transaction?.TryWriteTo(partition.Id) == false
            || IsThrottled(node)
            || _callsAt.GetValueOrDefault(node.Value) >= _options.InFlightMax
            || !partition.TrySwitchTopicId(leader.Leader.TopicId))
        {
            return;
        }
        var batch = partition.Next();
        if (!_calls.TryGetValue(node.Value, out var call))
        {
            call = new ProduceCall(this, node);
            _calls.Add(node.Value, call);
        }
        else if (call.SizeBytes + batch.SizeBytes > _options.RequestBytesMax)
        {
            return;
        }
        partition.BecomeInFlight(batch, node);
        call.Add(batch, leader.Leader.TopicId);
    }

    /// <summary>
    /// True while the broker throttles this client and reads no requests. Batches then stay in the producer,
    /// where they can take more records. If an unsent batch expires there, it is known not to be stored.
    /// </summary>
    private bool IsThrottled(NodeId node)
    {
        var until = _cluster.ThrottledUntil(node);
        if (until <= _cluster.Shard.Now)
        {
            return false;
        }
        if (_throttled.GetValueOrDefault(node.Value) != until)
        {
            _throttled[node.Value] = until;
            _cluster.Shard.SetTimer(until, this, ThrottleToken);
        }
        return true;
    }

    private void OnNoLeader(ProducerPartition partition, ErrorCode error)
    {
        if (!error.IsRetriable())
        {
            _settler.FailAllWaiting(partition, ProduceStatus.Refused, error);
        }
        else if (!_isMetadataAsked)
        {
            _isMetadataAsked = true;
            _cluster.Refresh(_cluster.Shard.Now.PlusMs(_options.RequestTimeoutMs)).Then(this, MetadataToken);
        }
    }
}
