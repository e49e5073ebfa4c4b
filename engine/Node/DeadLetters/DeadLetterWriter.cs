using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Node.Coordinators;
using Testbed.Node.Metadata;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Node.Shares;
using Testbed.Wire;

namespace Testbed.Node.DeadLetters;

/// <summary>
/// Writes the dead letters of a broker's share partitions (KIP-1191). It never gives a write up, whereas
/// Kafka drops the records after five attempts.
/// </summary>
internal sealed class DeadLetterWriter
{
    public const int LettersPerWrite = 500;

    private const long BackoffMs = 20;
    private const long BackoffMaxMs = 1_000;
    private const long PatienceMs = 15_000;    // longer than the election of a leader
    private const long AttemptBytes = 4 * 1024 * 1024;    // the copies of a record of the usual maximum

    private readonly NodeContext _node;
    private readonly DeadLetterTopics _topics;
    private readonly DeadLetterProducer _producer;
    private readonly Queue<EngineOp<bool>> _queued = new();    // the attempts that wait for a turn
    private long _freeTurns;

    public DeadLetterWriter(NodeContext node, ControllerLink controller)
    {
        (_node, _topics, _producer) = (node, new(node, controller), new(node));
        Troubles = new(node, _topics);
        _freeTurns = long.Max(2, node.Shard.Memory.CacheBytes / AttemptBytes);
    }

    public DeadLetterTroubles Troubles { get; }

    public void Stop() => _producer.Stop();

    /// <summary>
    /// Returns how many of the first letters are committed. Returns all if the group no longer has a
    /// dead-letter topic. Returns 0 only if the write is no longer wanted.
    /// </summary>
    public async EngineTask<int> Write(
        string group, Partition source, List<DeadLetter> letters, Func<bool> isWanted)
    {
        var job = new Job(group, source, letters, isWanted);
        var (reportAt, isBlocked) = (_node.Shard.Now.PlusMs(PatienceMs), false);
        var waitMs = BackoffMs;
        while (await AttemptInTurn(job) is { } problem && isWanted())
        {
            if (problem.Error != ErrorCode.None)
            {
                _node.Shard.Trace.Mark("dead-letters-retried");
                _node.Shard.Trace.Emit(new DeadLetterWriteFailed(group, problem.Words));
            }
            if (isBlocked)
            {
                Troubles.Update(group, problem);
            }
            else if (problem.IsLasting || _node.Shard.Now >= reportAt)
            {
                isBlocked = true;
                Troubles.Begin(group, problem);
            }
            await Pause(job, waitMs);
            waitMs = long.Min(2 * waitMs, BackoffMaxMs);
        }
        if (isBlocked)
        {
            Troubles.End(group);
        }
        return job.DoneCount;
    }

    /// <summary>
    /// Ends early when the download has arrived. In a full cache, other readers would displace it otherwise.
    /// </summary>
    private async EngineTask Pause(Job job, long waitMs)
    {
        var (download, end) = (job.Download, _node.Shard.Now.PlusMs(waitMs));
        job.Download = null;
        do
        {
            await _node.Shard.Delay(download is null ? waitMs : BackoffMs);
        }
        while (download is { Status: not RemoteStatus.Ok } && _node.Shard.Now < end);
    }

    /// <summary>The turns bound the memory for copies, however many share partitions have letters.</summary>
    private async EngineTask<DeadLetterProblem?> AttemptInTurn(Job job)
    {
        if (--_freeTurns < 0)
        {
            var turn = new EngineOp<bool>(_node.Shard);
            _queued.Enqueue(turn);
            await turn;
        }
        var problem = job.IsWanted() ? await Attempt(job) : null;
        if (_freeTurns++ < 0)
        {
            _queued.Dequeue().Complete(true);
        }
        return problem;
    }

    private async EngineTask<DeadLetterProblem?> Attempt(Job job)
    {
        var settings = ConsumerSettings.SettingsOf(job.Group, _node);
        var name = DeadLetterRules.TopicIn(settings.Own);
        if (name == "")
        {
            job.DoneCount = job.Letters.Count;
            return null;
        }
        if (_topics.Check(name, job.Group) is { } unfit)
        {
            return unfit;
        }
        if (_node.Image.Topic(name) is not { Partitions.Count: > 0 } topic)
        {
            return await _topics.Create(name);
        }
        var bytesMax = job.CountMax == 0 ? 0 : _topics.BatchBytesMax(name);
        var letters = job.Letters[..int.Max(1, job.CountMax)];
        var batch = new DeadLetterBatch(_node.Shard, job.Group, job.Source.Name, letters, bytesMax);
        if (_topics.CopiesRecords(job.Group))
        {
            var source = new DeadLetterSource(_node.Tiers, job.Source, batch);
            await source.Read();
            job.Download = source.Download;
        }
        else
        {
            batch.AddBare(long.MaxValue, reason: null);
        }
        var problem = batch.Count == 0 || !job.IsWanted()
            ? DeadLetterProblem.OfSource(job.Source.Name)
            : await Send(job, topic, batch);
        batch.Release();
        return problem;
    }

    private async EngineTask<DeadLetterProblem?> Send(Job job, TopicImage topic, DeadLetterBatch batch)
    {
        var index = job.Source.Name.Partition % topic.Partitions.Count;
        var error = await _producer.Produce(topic, index, batch.Build());
        if (error != ErrorCode.None)
        {
            var problem = DeadLetterProblem.OfProduce(new(topic.Name, index), error);
            var canShrink = batch.Count > 1 || batch.Uncopied is null;
            job.CountMax = problem.IsOfSize && canShrink ? batch.Count / 2 : job.Letters.Count;
            return problem;
        }
        job.DoneCount = batch.Count;
        _node.Shard.Trace.Emit(new DeadLettersWritten(job.Group, job.Source.Name, batch.Count));
        if (batch.Uncopied is { } uncopied)
        {
            _node.Shard.Trace.Emit(uncopied);
        }
        return null;
    }

    private sealed record Job(string Group, Partition Source, List<DeadLetter> Letters, Func<bool> IsWanted)
    {
        /// <summary>Falls while batches are too large. 0 means one letter without its copy.</summary>
        public int CountMax { get; set; } = Letters.Count;

        public int DoneCount { get; set; }

        public RemotePiece? Download { get; set; }
    }
}
