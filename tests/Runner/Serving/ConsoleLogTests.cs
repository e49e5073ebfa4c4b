using System;
using System.IO;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Net;
using Testbed.Node.Controller;
using Testbed.Node.Coordinators;
using Testbed.Node.Metadata;
using Testbed.Node.Placement;
using Testbed.Node.Quorum;
using Testbed.Server.Monitoring;
using Xunit;

namespace Testbed.Tests.Runner.Serving;

/// <summary>Trouble is told with what to do about it; all else is passed over.</summary>
public sealed class ConsoleLogTests
{
    private static readonly TopicPartition Partition = new("orders", 2);

    [Fact]
    public void An_offline_log_is_told_with_its_reason() =>
        Assert.Equal(
            "warning: partition 2 of 'orders' is offline here: log directory /data is full. Unless other "
                + "brokers have its records, clients get KAFKA_STORAGE_ERROR for it. `testbed health` says "
                + "what to do.\n",
            Told(new LogWentOffline(Partition, "log directory /data is full")));

    [Fact]
    public void A_failed_log_directory_is_told_with_what_brings_it_back()
    {
        const string Offline = "warning: log directory /data is offline with all its partitions: it is full. "
            + "Clients get KAFKA_STORAGE_ERROR for them. Repair the "
            + "disk and ";
        Assert.Equal(
            $"{Offline}restart the broker.\n",
            Told(new LogDirectoryFailed("/data", "it is full")));
        Assert.StartsWith(
            $"{Offline}restart the machine, or unmount the volume and mount it again, then start the node; a "
                + "restart of the node alone does not help.",
            Told(new LogDirectoryFailed("/data", "it is full", LogDirectory.MountAgain("/data"))));
    }

    [Fact]
    public void An_unusable_replica_gets_no_advice_to_delete_it() =>
        Assert.Equal(
            "warning: partition 2 of 'orders' is unusable here, and its files stay in /data/orders-2. "
                + "`testbed health` names the cause, and tells whether another broker serves the "
                + "partition.\n",
            Told(new ReplicaLost(Partition, "/data", "orders-2")));

    [Fact]
    public void A_refused_disk_operation_is_told_with_its_directory() =>
        Assert.Equal(
            "warning: a disk operation failed in /data: write: no space. "
                + "Check whether the disk is full, broken or mounted read-only.\n",
            Told(new DiskOperationFailed("/data", "write: no space")));

    [Fact]
    public void A_listener_that_rests_is_told_with_the_limit_to_raise() =>
        Assert.Equal(
            "warning: no new connections on port 9092 for a moment: TooManyOpenSockets. If this goes on, "
                + "let the broker open more files (ulimit -n, or LimitNOFILE in its systemd unit) or "
                + "reduce the number of client connections.\n",
            Told(new AcceptingPaused(9092, "TooManyOpenSockets")));

    [Fact]
    public void Files_that_wait_to_be_opened_are_told_with_the_limit_to_raise() =>
        Assert.Equal(
            "warning: /data waits for a file descriptor: the broker has reached its limit of open files "
                + "and connections. If this goes on, let the broker open more files (ulimit -n, or "
                + "LimitNOFILE in its systemd unit).\n",
            Told(new DescriptorsAwaited("/data")));

    [Fact]
    public void A_transaction_that_times_out_is_told_with_the_setting_to_raise() =>
        Assert.Equal(
            "warning: the transaction of transactional.id 'orders' is aborted, because it was open for more "
                + "than 500 ms. If its producer is healthy, commit sooner or raise its "
                + "transaction.timeout.ms.\n",
            Told(new TransactionTimedOut("orders", 500)));

    [Fact]
    public void A_console_that_cannot_be_written_harms_nobody()
    {
        var full = new OutputOfErrors(static () => new IOException("No space left on device"));
        var log = new ConsoleLog(new NodeLog(new StreamWriter(full) { AutoFlush = true }));
        log.OnEvent(new DescriptorsAwaited("/data"));
        log.OnEvent(new ControllerAwaited("1@localhost:9093"));
    }

    [Fact]
    public void A_log_with_a_torn_end_is_told_and_a_whole_one_is_not()
    {
        Assert.Equal(
            "warning: partition 2 of 'orders' ended in 5 bytes that were not completely written; they were "
                + "truncated, and offset 9 is next. That is usual after a crash. `testbed health` tells if "
                + "records may be lost.\n",
            Told(new LogOpened(Partition, new Offset(0), new Offset(9), 5)));
        Assert.Equal("", Told(new LogOpened(Partition, new Offset(0), new Offset(9), 0)));
        Assert.Equal("", Told(new LogWritten(Partition, new Offset(9), true)));
    }

    [Fact]
    public void A_line_begins_with_the_time_in_utc()
    {
        using var output = new StringWriter { NewLine = "\n" };
        new ConsoleLog(new NodeLog(output, new StoppedClock()))
            .OnEvent(new ControllerAwaited("1@localhost:9093"));
        Assert.StartsWith("2026-02-03T04:05:06.007Z warning: waiting for the controllers", output.ToString());
    }

    [Fact]
    public void Controllers_without_a_first_voter_are_told_how_to_get_one() =>
        Assert.Contains("`testbed format --standalone`", Told(new ControllerAwaited("")));

    [Fact]
    public void Brokers_that_come_and_go_are_told() => Assert.Equal(
        "broker 2 has left: it is stopping, has died, or cannot reach the controller\n"
            + "broker 2 has joined\n",
        Told(
            Broker(2, isActive: false), Broker(2, isActive: true), Broker(1, isActive: true, isOwn: true)));

    [Fact]
    public void Another_active_controller_is_told_and_the_first_one_is_not() => Assert.Equal(
        "no active controller: controller 1 is lost\ncontroller 3 is active, in epoch 7\n",
        Told(
            Role(RaftRole.Follower, epoch: 5, leader: 1),
            Role(RaftRole.Unattached, epoch: 6, leader: -1),
            Role(RaftRole.Prospective, epoch: 6, leader: -1),
            Role(RaftRole.Follower, epoch: 7, leader: 3)));

    [Fact]
    public void A_lost_controller_counts_as_active_again_only_after_a_commit()
    {
        const string Lost = "no active controller: controller 1 is lost\n";
        var follows = Role(RaftRole.Follower, epoch: 5, leader: 1);
        var campaigns = Role(RaftRole.Prospective, epoch: 5, leader: -1);

        Assert.Equal(Lost, Told(follows, campaigns, follows, campaigns, follows));
        Assert.Equal(
            Lost + "controller 1 is active, in epoch 5\n",
            ToldAfter(log =>
            {
                Array.ForEach([follows, campaigns, follows], role => log.OnEvent(role));
                log.OnEvent(new QuorumCommitted(new Offset(9)));
                log.OnEvent(new QuorumCommitted(new Offset(10)));
            }));
    }

    [Fact]
    public void Changes_of_one_decision_are_told_together()
    {
        PartitionChanged[] changes =
        [
            Change(0, leader: 3, toCome: 4), Change(1, leader: 3, toCome: 3), Change(2, leader: 3, toCome: 2),
            Change(3, leader: 3, toCome: 1), Change(4, leader: -1, toCome: 0),
        ];
        Assert.Equal(
            "broker 3 leads orders-0, orders-1, orders-2 and 1 more\n"
                + "no leader for orders-4: the replicas in sync are offline\n"
                + "broker 2 has left the ISR of orders-0, orders-1, orders-2 and 2 more\n",
            Told(changes));
    }

    private static BrokerChanged Broker(int id, bool isActive, bool isOwn = false) =>
        new(new NodeId(id), 5, isActive, isOwn);

    private static QuorumRoleChanged Role(RaftRole role, int epoch, int leader) =>
        new(role, new LeaderEpoch(epoch), new NodeId(leader));

    private static PartitionChanged Change(int index, int leader, int toCome)
    {
        var before = new PartitionImage(
            index, new NodeId(2), new LeaderEpoch(4), 8, [2, 3], [2, 3], [new(1, 1), new(1, 2)]);
        var after = before with { Isr = [3], Leader = new NodeId(leader), PartitionEpoch = 9 };
        return new PartitionChanged(new TopicPartition("orders", index), before, after, toCome);
    }

    private static string Told<T>(params T[] happened)
        where T : struct, ITraceEvent => ToldAfter(log => Array.ForEach(happened, one => log.OnEvent(one)));

    /// <summary>The lines without their times, and without the level info.</summary>
    private static string ToldAfter(Action<ConsoleLog> events)
    {
        using var output = new StringWriter { NewLine = "\n" };
        events(new ConsoleLog(new NodeLog(output, new StoppedClock())));
        return output.ToString().Replace("2026-02-03T04:05:06.007Z ", "").Replace("info: ", "");
    }

    private sealed class StoppedClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => new(2026, 2, 3, 4, 5, 6, 7, TimeSpan.Zero);
    }
}
