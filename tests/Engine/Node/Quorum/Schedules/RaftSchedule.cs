using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Quorum;

namespace Testbed.Tests.Engine.Node.Quorum;

/// <summary>
/// A short random schedule: a few hundred things happen to some replicas, each kind as often as the seed
/// likes, and then nothing bad happens any more and they have to agree.
/// </summary>
internal sealed class RaftSchedule
{
    private const int Steps = 300;
    private const int Crash = 4;               // its kind of step
    private const int CrashesOutOf = 1000;     // effects, for each unit of its weight
    private const int HealingStepsMax = 20_000;

    private static readonly RaftTimeouts Timeouts = new()
    {
        ElectionMs = 100,
        FetchMs = 200,
        ElectionBackoffMaxMs = 100,
        RetryBackoffMs = 5,
        RequestMs = 200,
        FetchWaitMs = 50,
    };

    private readonly Prng _random;
    private readonly RaftCluster _cluster;
    private readonly int[] _weights;    // by kind of step

    private RaftSchedule(int seed)
    {
        _random = new Prng((ulong)seed);
        var count = 1 + _random.Below(5);
        _cluster = new RaftCluster(_random, 1 + _random.Below(count), count, Timeouts);
        _weights =
        [
            40 + _random.Below(60),    // deliver a message
            5 + _random.Below(30),     // time passes
            5 + _random.Below(30),     // a disk flushes
            5 + _random.Below(30),     // a leader appends
            Sometimes(5),              // a replica crashes
            5 + _random.Below(10),     // one is started again
            Sometimes(10),             // a message is lost
            Sometimes(10),             // a message arrives twice
            Sometimes(4),              // the network is cut somewhere
            1 + _random.Below(4),      // it is mended
            Sometimes(15),             // the voters change
            Sometimes(5),              // a snapshot is taken
            Sometimes(3),              // a leader resigns
            Sometimes(20),             // the power fails, and a disk with it
        ];
    }

    /// <summary>Runs the schedule of this seed. Returns the violation, or null if there is none.</summary>
    public static string? Run(int seed)
    {
        try
        {
            new RaftSchedule(seed).Play();
            return null;
        }
        catch (Exception broken) when (broken is PromiseBrokenException or InvariantException)
        {
            return broken.Message;
        }
    }

    private void Play()
    {
        for (var i = 0; i < Steps; i++)
        {
            Step(Draw());
            // Mostly a replica does at once what it has decided; sometimes it is held up, or crashes before.
            foreach (var replica in _cluster.Up.Where(static replica => replica.HasEffects))
            {
                for (var left = _random.Below(30); left > 0 && replica.HasEffects; left--)
                {
                    replica.Proceed();
                    if (replica.HasEffects && _random.Below(CrashesOutOf) < _weights[Crash])
                    {
                        replica.Crash();
                    }
                }
            }
        }
        Heal();
    }

    /// <summary>Half of the schedules have nothing of a kind: rare things then show by themselves.</summary>
    private int Sometimes(int most) => _random.Chance(1, 2) ? 0 : 1 + _random.Below(most);

    private int Draw()
    {
        var lot = _random.Below(_weights.Sum());
        var kind = 0;
        while (lot >= _weights[kind])
        {
            lot -= _weights[kind];
            kind++;
        }
        return kind;
    }

    private void Step(int kind)
    {
        var network = _cluster.Network;
        var one = _cluster.Replicas[_random.Below(_cluster.Replicas.Count)];
        var other = _cluster.Replicas[_random.Below(_cluster.Replicas.Count)];
        switch (kind)
        {
            case 0 when network.Count > 0:
                _cluster.Deliver(network.Take(_random.Below(network.Count)));
                break;
            case 1:
                PassTime();
                break;
            case 2 when one.IsUp:
                one.Flush();
                break;
            case 3 when _cluster.AnyLeader() is { } leader:
                _cluster.Append(leader);
                break;
            case Crash when one.IsUp:
                one.Crash();
                break;
            case 5 when !one.IsUp:
                one.Start();
                break;
            case 6 when network.Count > 0:
                _cluster.Lose(network.Take(_random.Below(network.Count)));
                break;
            case 7 when network.Count > 0:
                network.Repeat(_random.Below(network.Count));
                break;
            case 8:
                network.Cut(one.Key.Node.Value, other.Key.Node.Value);
                break;
            case 9:
                network.Mend();
                break;
            case 10 when _cluster.AnyLeader() is { } leader:
                _cluster.ChangeVoters(leader, other);
                break;
            case 11 when one.IsUp:
                one.TakeSnapshot();
                break;
            case 12 when _cluster.AnyLeader() is { } leader:
                leader.Do(core => core.Resign(network.Now));
                break;
            case 13 when _cluster.CanLoseDisk(one):
                _cluster.FailPower(one);
                break;
        }
    }

    /// <summary>Advances the time a little, or to the earliest deadline of any replica.</summary>
    private void PassTime()
    {
        var now = _cluster.Network.Now;
        var next = _cluster.Up.Select(static replica => replica.Core.Deadline).DefaultIfEmpty(now).Min();
        _cluster.Wait(next < Instant.Never && _random.Chance(1, 2) ? next : now.PlusMs(_random.Below(20)));
    }

    private void Heal()
    {
        _cluster.Network.Mend();
        foreach (var replica in _cluster.Replicas.Where(static replica => !replica.IsUp))
        {
            replica.Start();
        }
        for (var i = 0; i < HealingStepsMax; i++)
        {
            foreach (var replica in _cluster.Replicas)
            {
                while (replica.HasEffects)
                {
                    replica.Proceed();
                }
                replica.Flush();
            }
            if (_cluster.Network.Count > 0)
            {
                _cluster.Deliver(_cluster.Network.Take(0));
            }
            else if (IsInAgreement())
            {
                return;
            }
            else
            {
                PassTime();
            }
        }
        throw new PromiseBrokenException("convergence: the replicas do not come to an agreement");
    }

    /// <summary>One leads, and all have the same log, which is committed to its end.</summary>
    private bool IsInAgreement() => _cluster.Leader is { } leader && _cluster.Replicas.All(replica =>
        !replica.HasEffects
        && replica.Core.State.Epoch == leader.Core.State.Epoch
        && replica.Core.HighWatermark == leader.Disk.End
        && replica.Disk.End == leader.Disk.End
        && replica.Disk.LastHash == leader.Disk.LastHash);
}
