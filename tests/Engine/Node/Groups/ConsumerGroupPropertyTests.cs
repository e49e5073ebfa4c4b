using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Engine.Node.Groups;

/// <summary>
/// Tests groups with random and slow consumers. No partition has two readers, every partition is eventually
/// read, and the log matches the group after each step.
/// </summary>
public sealed class ConsumerGroupPropertyTests
{
    private const int Seeds = 100;
    private const int Steps = 60;

    [Fact]
    public void No_partition_has_two_readers_and_the_log_says_the_same_as_the_group()
    {
        var changes = 0;
        for (var seed = 1UL; seed <= Seeds; seed++)
        {
            var run = new Run(seed);
            for (var step = 0; step < Steps; step++)
            {
                run.Step();
                run.Check($"seed {seed}, step {step}");
            }
            run.Settle($"seed {seed}");
            changes += run.ProtocolChanges;
        }
        Assert.True(changes > Seeds / 4, $"the protocol has changed only {changes} times");
    }

    private sealed class Run
    {
        private readonly Prng _random;
        private readonly GroupBench _bench;
        private readonly List<IBenchMember> _alive = [];
        private readonly List<IBenchMember> _silent = [];    // still read, but send no heartbeats
        private int _lastId;
        private string? _lastType;

        public Run(ulong seed)
        {
            _random = new Prng(seed);
            _bench = new GroupBench(new GroupCoordinatorConfig
            {
                Assignors = _random.Chance(1, 2) ? ["uniform"] : ["range"],
            });
            _bench.Topics.Put("t0", 1 + _random.Below(5));
        }

        /// <summary>How often members have come to share by the other protocol.</summary>
        public int ProtocolChanges { get; private set; }

        public void Step()
        {
            var one = _alive.Count == 0 ? null : _alive[_random.Below(_alive.Count)];
            switch (_random.Below(10))
            {
                case 0:
                    Come(canBeAny: true);
                    break;
                case 1 when one is not null && _random.Chance(1, 2):
                    _alive.Remove(one);
                    _silent.Add(one);
                    break;
                case 2 when one is not null && _random.Chance(1, 2):
                    one.Leave(forAWhile: one is BenchConsumer { Instance: not null } && _random.Chance(1, 2));
                    _alive.Remove(one);
                    break;
                case 3 when one is not null:
                    one.IsSlow = !one.IsSlow;
                    break;
                case 4:
                    ChangeTopics();
                    break;
                case 5:
                    _bench.PassMs(_random.Below(20_000));
                    break;
                default:
                    one?.Beat();
                    break;
            }
        }

        public void Check(string when)
        {
            var type = _bench.Groups.Find(GroupBench.Id)?.Members is { IsEmpty: false } members
                ? members.GroupType
                : null;
            ProtocolChanges += type is not null && _lastType is not null && type != _lastType ? 1 : 0;
            _lastType = type;
            var read = new SortedSet<TopicIdPartition>();
            foreach (var partition in Members().SelectMany(static one => one.Owned))
            {
                Assert.True(read.Add(partition), $"{when}: {partition} has two readers");
            }
            var state = _bench.Groups.Find(GroupBench.Id)?.Members.StateName ?? "";
            if (state.EndsWith("Rebalance", StringComparison.Ordinal))
            {
                return;    // members of an unfinished generation rejoin
            }
            var live = GroupLog.Describe(_bench.Groups);
            Assert.Equal(live, GroupLog.Describe(GroupLog.Replay(_bench, isCompacted: false)));
            Assert.Equal(live, GroupLog.Describe(GroupLog.Replay(_bench, isCompacted: true)));
        }

        /// <summary>
        /// Lets all members reconcile their assignments while the membership stays unchanged.
        /// </summary>
        public void Settle(string when)
        {
            Come(canBeAny: false);
            _alive.ForEach(static one => one.IsSlow = false);
            for (var round = 0; round < 20; round++)
            {
                _alive.ForEach(static one => one.Beat());
                _bench.PassMs(5_000);
            }
            Check(when);
            var group = ((ConsumerMembers)_bench.Groups.Find(GroupBench.Id)!.Members).Group;
            Assert.Equal(ConsumerState.Stable, group.State);
            var names = _alive.SelectMany(static one => one.Topics)
                .Concat(_alive.Any(static one => one is BenchConsumer { Pattern: not null })
                    ? _bench.Topics.All.Select(static topic => topic.Name)
                    : [])
                .Distinct();
            Assert.Equal(
                names.Sum(name => _bench.Topics.Find(name)?.Partitions ?? 0),
                _alive.Sum(static one => one.Owned.Count));
        }

        /// <summary>Those that the group has, and that have not been told otherwise.</summary>
        private IEnumerable<IBenchMember> Members() => _alive.Concat(_silent)
            .Where(one => _bench.Groups.Find(GroupBench.Id)?.Members switch
            {
                ConsumerMembers consumers => consumers.Group.Find(one.Id) is not null,
                ClassicMembers classics => classics.Group.Find(one.Id) is not null,
                _ => false,
            });

        private void Come(bool canBeAny)
        {
            if (canBeAny && _random.Chance(1, 2))
            {
                _alive.Add(new BenchClassic(_bench, Topics()));
                return;
            }
            var isInstance = canBeAny && _random.Chance(1, 4);
            var consumer = new BenchConsumer(
                _bench, $"m{++_lastId}", isInstance ? $"i{_random.Below(2)}" : null)
            {
                Topics = Topics(),
                Pattern = _random.Chance(1, 5) ? "t.*" : null,
            };
            if (consumer.Beat() == ErrorCode.None)
            {
                _alive.Add(consumer);
            }
        }

        private List<string> Topics() =>
            [.. Enumerable.Range(0, 1 + _random.Below(3)).Select(static index => $"t{index}")];

        private void ChangeTopics()
        {
            var name = $"t{_random.Below(4)}";
            if (_bench.Topics.Find(name) is { } known && _random.Chance(1, 3))
            {
                _bench.Topics.Delete(known.Name);
                _bench.Groups.OnTopicsChanged([]);
            }
            else
            {
                var partitions = 1 + _random.Below(3) + (_bench.Topics.Find(name)?.Partitions ?? 0);
                _bench.Groups.OnTopicsChanged([_bench.Topics.Put(name, partitions)]);
            }
        }
    }
}
