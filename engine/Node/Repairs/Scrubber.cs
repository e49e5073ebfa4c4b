using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Node.Settings;

namespace Testbed.Node.Repairs;

/// <summary>
/// Scrubs all replicas slowly, so that damage is found while the other copies are good. The records in the
/// object store have rounds of their own, because they may take months.
/// </summary>
internal sealed class Scrubber(NodeContext node, ReplicaDisputes disputes) : ILogDirectoryListener
{
    public const string FileName = ".scrub-position";
    public const long FirstPauseMs = 600_000;
    public const long UrgentBytesPerSecond = 100 * 1024 * 1024;

    private const long SavePauseMs = 60_000;
    private const int Local = 0;
    private const int Remote = 1;

    private readonly long _bytesPerSecond = node.Settings.Values.Get(Setting.Log.ScrubBytesPerSecond);
    private readonly long _intervalMs = node.Settings.Values.Period(Setting.Log.ScrubIntervalMs);
    private readonly ScrubRound[] _rounds =
        [ScrubRound.None, ScrubRound.None];    // one line each in the file
    private bool _hasMoved;
    private bool _isSaving;
    private Instant _saveAt;

    public bool IsStopped { get; private set; }

    private LogDirectory? Home => node.Directories.FirstOrDefault(static it => !it.IsOffline);

    public async EngineTask Run()
    {
        if (_bytesPerSecond == 0)
        {
            return;
        }
        await node.Shard.Delay(long.Min(FirstPauseMs, _intervalMs));
        if (!IsStopped && Home is { } home
            && await SealedText.Read(home, FileName) is [var local, var remote])
        {
            (_rounds[Local], _rounds[Remote]) = (ScrubRound.Parse(local), ScrubRound.Parse(remote));
        }
        if (node.Tiers.HasStore && node.Settings.Values.Get(Setting.Log.ScrubRemoteEnable))
        {
            _ = RunRounds(Remote, ScrubRemote);
        }
        await RunRounds(Local, ScrubLocal);
    }

    public EngineTask Stop()
    {
        IsStopped = true;
        return Save();
    }

    /// <summary>Returns a pace that keeps a rate.</summary>
    /// <param name="bytesPerSecond">0 for no limit.</param>
    /// <param name="progress">Gets the arguments of the pace, and returns false to stop.</param>
    public ScrubPace Pace(long bytesPerSecond, Func<int, Offset, bool> progress)
    {
        var limiter = new ByteRateLimiter(bytesPerSecond, node.Shard.Now);
        return async (bytes, resumeAt) =>
        {
            limiter.Spend(bytes);
            await node.Shard.Delay(long.Max(1, limiter.PauseMs(node.Shard.Now)));
            return !IsStopped && progress(bytes, resumeAt);
        };
    }

    void ILogDirectoryListener.OnFailed(LogDirectory directory)
    {
    }

    void ILogDirectoryListener.OnDamageSuspected(TopicPartition name)
    {
        if (node.Find(name.Topic, name.Partition) is { } partition)
        {
            _ = ScrubLocal(partition, Offset.Zero, Pace(UrgentBytesPerSecond, static (_, _) => true));
        }
    }

    private async EngineTask RunRounds(int kind, Func<Partition, Offset, ScrubPace, EngineTask> scrub)
    {
        while (!IsStopped)
        {
            await node.Shard.Delay(long.Max(1, _rounds[kind].WaitMs(node.Shard.WallMs, _intervalMs)));
            _rounds[kind] = _rounds[kind].Continued(node.Shard.WallMs);
            foreach (var partition in node.Partitions.All.OrderBy(static it => it.Id).ToList())
            {
                if (!IsStopped && _rounds[kind].StartOf(partition.Id) is { } from)
                {
                    await scrub(partition, from, Pace(_bytesPerSecond, (_, at) =>
                    {
                        Move(kind, _rounds[kind].At(partition.Id, at));
                        return true;
                    }));
                }
            }
            if (!IsStopped)
            {
                _saveAt = default;
                Move(kind, _rounds[kind].Ended());
            }
        }
    }

    private async EngineTask ScrubLocal(Partition partition, Offset from, ScrubPace pace) =>
        await new ReplicaScrub(node, partition, disputes).Run(from, pace);

    private async EngineTask ScrubRemote(Partition partition, Offset from, ScrubPace pace)
    {
        if (node.Tiers.Of(partition) is { } leader)
        {
            await leader.Scrub.Run(from, pace);
        }
    }

    private void Move(int kind, ScrubRound round)
    {
        (_rounds[kind], _hasMoved) = (round, true);
        if (node.Shard.Now >= _saveAt)
        {
            _ = Save();
        }
    }

    /// <summary>A position that is not saved only repeats some reading.</summary>
    private async EngineTask Save()
    {
        if (_hasMoved && !_isSaving && Home is { } home)
        {
            (_hasMoved, _isSaving, _saveAt) = (false, true, node.Shard.Now.PlusMs(SavePauseMs));
            await SealedText.Write(home, FileName, _rounds.Select(static it => it.Format()));
            _isSaving = false;
        }
    }
}
