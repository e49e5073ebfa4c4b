using System;
using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire.Messages;
using EngineError = Testbed.Wire.ErrorCode;
using EngineIsolation = Testbed.Client.IsolationLevel;
using EnginePartition = Testbed.Foundation.TopicPartition;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>
/// Keeps a consumer in its group. As in librdkafka, the consumer joins in the background, and each step of a
/// rebalance waits until Consume has run its handler.
/// </summary>
internal sealed class GroupFollower
{
    private readonly ConsumerSession _session;
    private readonly CoordinatorLink _coordinator;
    private readonly TopicWatch _watch;
    private readonly WaitList _news;
    private readonly GroupMembership _membership;
    private readonly MemberCommits _commits;
    private TopicSubscription? _postponed;    // a subscription that waits for the end of a rebalance
    private List<string> _topics = [];        // the existing topics of the subscription
    private List<EnginePartition>? _owned;    // the group's assignment; null if there is none
    private bool _isInHandler;                // a rebalance waits for Consume to run a handler
    private bool _mustLeave;
    private bool _hasLeftEarly;
    private bool _isExpelled;                 // Consume came too late, and the partitions are not yet lost
    private bool _awaitsConsume;              // the consumer must not join before the next Consume

    public GroupFollower(ConsumerSession session)
    {
        (_session, _watch, _news) = (session, new TopicWatch(session), new WaitList(session.Link.Shard));
        _coordinator = new CoordinatorLink(Link.Cluster, Options.GroupId);
        OffsetClient = new GroupOffsetClient(Link.Cluster, _coordinator)
        {
            RequiresStable = session.Settings.Reading.Isolation == EngineIsolation.ReadCommitted,
            FetchesByName = true,
        };
        _membership = session.Settings.IsClassic
            ? new ClassicProtocolMembership(Link.Cluster, _coordinator, Options, _news.WakeAll)
            : new ConsumerProtocolMembership(Link.Cluster, _coordinator, Options, _news.WakeAll);
        _commits = new MemberCommits(Link.Cluster, OffsetClient, _membership, Options);
        (_membership as ConsumerProtocolMembership)?.ChooseId();
        _ = Run();
    }

    public GroupOffsetClient OffsetClient { get; }

    public TopicSubscription Subscription { get; private set; } = TopicSubscription.None;

    /// <summary>
    /// Whether assignments must be incremental; null until the group has chosen an assignor.
    /// </summary>
    public bool? IsCooperative { get; private set; }

    /// <summary>True from the loss of the partitions until their handler has returned.</summary>
    public bool IsLost { get; set; }

    /// <summary>The subscription of the last call, which may not be in effect yet.</summary>
    public TopicSubscription Latest => _postponed ?? Subscription;

    public bool IsClosing { get; private set; }

    public Error? FatalError { get; private set; }

    public bool IsRebalancing => _isInHandler || _membership.IsJoining;

    public bool HasLeft => !_mustLeave;

    public IReadOnlyList<EnginePartition> Owned => _owned ?? [];

    public ConsumerGroupIdentity Identity => new(Options.GroupId)
    {
        MemberId = _membership.Member.Id,
        Generation = _membership.Member.Generation,
        InstanceId = Options.InstanceId,
        IsOutsideGroup = !_membership.MayCommit,
    };

    private ClientLink Link => _session.Link;

    private GroupOptions Options => _session.Settings.Group;

    public async EngineTask<CommitResult> Commit(
        SortedDictionary<EnginePartition, OffsetAndMetadata> offsets)
    {
        if (_hasLeftEarly && Options.InstanceId is null)
        {
            await Link.Pause(1);
            return new CommitResult(EngineError.UnknownMemberId, MayBeStored: false);
        }
        if (!_membership.MayCommit && !_session.Settings.IsClassic && Options.InstanceId is not null)
        {
            return new CommitResult(EngineError.StaleMemberEpoch, MayBeStored: false);
        }
        var result = await _commits.Commit(offsets, Link.Shard.Now.PlusMs(Options.SessionTimeoutMs));
        if (result.Error == EngineError.FencedInstanceId && !IsClosing)
        {
            Stop(result.Error);
        }
        return result;
    }

    public void Subscribe(TopicSubscription wanted)
    {
        var isRepeated = wanted == _postponed && wanted.Names.SequenceEqual(Subscription.Names);
        _postponed = IsRebalancing && _session.Settings.IsClassic ? wanted : null;
        if (_postponed is not null || wanted == Subscription)
        {
            return;
        }
        Subscription = wanted;
        if (wanted == TopicSubscription.None)
        {
            (_mustLeave, _topics) = (true, []);
        }
        else
        {
            IsCooperative = _session.Settings.IsClassic ? IsCooperative : true;
            if (!_membership.KeepsPartitions)
            {
                OnTopics([]);
            }
            if (isRepeated)
            {
                Rejoin();
            }
            _ = _watch.Follow(wanted, OnTopics);
        }
        _news.WakeAll();
    }

    /// <summary>Starts a rebalance if the consumer is subscribed. Returns its topics.</summary>
    public IReadOnlyList<string> Rejoin()
    {
        if (_topics.Count > 0)
        {
            _membership.RequestJoin("a rebalance was requested");
        }
        return _topics;
    }

    public void OnConsume()
    {
        if (_awaitsConsume)
        {
            _awaitsConsume = false;
            _news.WakeAll();
        }
    }

    /// <summary>True from <see cref="OnConsumeLate"/> until the next call of Consume.</summary>
    public bool IsConsumeLate => _awaitsConsume;

    /// <summary>Leaves the group because max.poll.interval.ms has passed.</summary>
    public void OnConsumeLate()
    {
        if (_membership.Member.IsInGeneration && !_mustLeave)
        {
            const string Words = "Application maximum poll interval exceeded";
            _session.Link.Notices.Log(SyslogLevel.Warning, "MAXPOLL", $"{Words}: leaving group");
            _session.Fail(Errors.Of(ErrorCode.Local_MaxPollExceeded, Words));
            (_isExpelled, _awaitsConsume) = (true, true);
            _ = _membership.Leave("the consumer has not polled within max.poll.interval.ms");
            _news.WakeAll();
        }
    }

    public void BeginClose()
    {
        (IsClosing, _mustLeave, _postponed, _topics) = (true, true, null, []);
        (var former, Subscription) = (Subscription, TopicSubscription.None);
        if (_isInHandler && former != Subscription && !_membership.KeepsPartitions)
        {
            // During an eager rebalance librdkafka leaves first, so the last commit of a dynamic member
            // fails.
            _hasLeftEarly = true;
            _session.Assignment.Clear();
        }
        _news.WakeAll();
    }

    private void OnTopics(List<string> topics)
    {
        if (!topics.SequenceEqual(_topics))
        {
            _topics = topics;
            _membership.RequestJoin("the subscribed topics have changed");
            _news.WakeAll();
        }
    }

    private async EngineTask Run()
    {
        while (!Link.IsClosed && FatalError is null)
        {
            if (_membership.TakeLoss() || _isExpelled)
            {
                await Lose();
            }
            else if (_mustLeave)
            {
                await Leave();
            }
            else if (_membership.TakeAssignment() is { } assignment)
            {
                await Take(assignment);
            }
            else if (_postponed is { } next && !IsRebalancing)
            {
                Subscribe(next);
            }
            else if (_membership is not { NeedsJoin: true, IsJoining: false })
            {
                await _news.Wait(Instant.Never);
            }
            else if (RevokedBeforeJoin() is { } revoked)
            {
                await Revoke(revoked);
            }
            else if (_awaitsConsume || (_topics.Count == 0 && _session.Settings.IsClassic))
            {
                await _news.Wait(Instant.Never);
            }
            else
            {
                _membership.Join(_topics, Owned, _session.Settings.Reading.Rack);
            }
        }
    }

    private List<EnginePartition>? RevokedBeforeJoin() => !_membership.KeepsPartitions ? _owned
        : !_session.Settings.IsClassic ? null
        : _owned?.FindAll(one => !_topics.Contains(one.Topic)) is [_, ..] unwanted ? unwanted
        : null;

    private void Stop(EngineError failure)
    {
        if (FatalError is null)
        {
            FatalError = Errors.Of((ErrorCode)failure, isFatal: true);
            (_owned, _mustLeave) = (null, false);
            _session.Assignment.Clear();
            _session.Fail(Errors.Of(ErrorCode.Local_Fatal, $"Fatal error: {failure}", isFatal: true));
        }
    }

    private async EngineTask Lose()
    {
        var failure = _membership.TakeFailure();
        _isExpelled = false;
        if (failure is EngineError.FencedInstanceId or EngineError.UnreleasedInstanceId
            or EngineError.UnsupportedAssignor)
        {
            Stop(failure);
            return;
        }
        IsLost = true;
        await Revoke(_owned);
        IsLost = false;
        if (failure != EngineError.None)
        {
            _session.Fail(failure.ToConfluent());
            await Link.Pause(Link.Cluster.Options.RetryBackoffMaxMs);
        }
        Rejoin();
    }

    private async EngineTask Leave()
    {
        await Revoke(_owned);
        if (IsClosing)
        {
            _session.Assignment.Clear();
        }
        await _session.Offsets.WaitForCommits();
        if (!IsClosing && _session.Settings.IsClassic
            && _membership.Member is { InstanceId: not null, Id: not "" })
        {
            await RemoveStaticMember(_membership.Member.Id);
        }
        if (_membership.TakesPart)
        {
            await _membership.Leave("the consumer has unsubscribed or is being closed");
            (_membership as ConsumerProtocolMembership)?.ChooseId();
        }
        _owned = null;
        _mustLeave = IsClosing && _session.Assignment.All.Count > 0;
        Rejoin();
        Link.Process.Wake();
    }

    /// <summary>
    /// With librdkafka, a static member keeps its partitions after Close but not after Unsubscribe.
    /// </summary>
    private EngineTask RemoveStaticMember(string id) => _coordinator.SendWithRetries<LeaveGroupResponse>(
        new LeaveGroupRequest { GroupId = Options.GroupId, Members = [new() { MemberId = id }] },
        new RequestOptions(GroupMembership.LeaveTimeoutMs, VersionMin: 3),
        static response => response.ErrorCode);

    /// <summary>Revokes the removed partitions first, so that other members can get them (KIP-429).</summary>
    private async EngineTask Take(IReadOnlyList<EnginePartition> assignment)
    {
        IsCooperative = _membership.KeepsPartitions;
        var (revoked, added) = (Owned.Except(assignment).ToList(), assignment.Except(Owned).ToList());
        await Revoke(revoked.Count > 0 ? revoked : null);
        if (!_membership.IsLost && !_isExpelled && !_mustLeave)
        {
            _owned = [.. assignment];
            _membership.OnTaken(hasGivenUp: revoked.Count > 0);
            if (_session.Settings.IsClassic || revoked.Count + added.Count > 0)
            {
                await CallHandler(() => _session.Rebalances.Assign(added));
                _owned = _hasLeftEarly ? null : _owned;
            }
        }
    }

    private async EngineTask Revoke(List<EnginePartition>? partitions)
    {
        if (partitions is not null && (partitions.Count > 0 || !_membership.KeepsPartitions))
        {
            await CallHandler(() => _session.Rebalances.Revoke(partitions));
            _owned = _membership.KeepsPartitions ? [.. Owned.Except(partitions)] : null;
            await _session.Offsets.WaitForCommits();
        }
    }

    private async EngineTask CallHandler(Action handler)
    {
        var done = new EngineOp<bool>(Link.Shard);
        _isInHandler = true;
        Link.Host.Cluster.OnActivity();
        Link.Handlers.Post(() =>
        {
            handler();
            _isInHandler = false;
            if (_postponed is { } next)
            {
                Subscribe(next);
            }
            done.Complete(true);
        });
        await done;
    }
}
