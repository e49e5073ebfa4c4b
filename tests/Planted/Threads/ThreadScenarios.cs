using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using Microsoft.Coyote.Runtime;
using Microsoft.Coyote.Specifications;
using Testbed.Foundation;
using Testbed.Net;
using CoyoteTask = Microsoft.Coyote.Rewriting.Types.Threading.Tasks.Task;

namespace Testbed.Tests.Planted;

/// <summary>Short uses of a node's threads, which Coyote runs in many interleavings.</summary>
internal static class ThreadScenarios
{
    public static IReadOnlyDictionary<string, Action> All { get; } = new Dictionary<string, Action>
    {
        ["posts"] = Posts,
        ["batches"] = Batches,
        ["disk-jobs"] = DiskJobs,
        ["disk-stop"] = DiskStop,
        ["disk-failure"] = DiskFailure,
        ["folder-hang"] = FolderHang,
        ["lent-copies"] = StoreScenarios.LentCopies,
        ["store-timeout"] = StoreScenarios.TimeLimit,
        ["store-stop"] = StoreScenarios.Stop,
    };

    /// <summary>Two threads post to a shard that falls asleep. Each post runs once, in its order.</summary>
    private static void Posts()
    {
        var shard = TestShard.Start(static _ => { });
        var seen = "";
        _ = CoyoteTask.Run(() => shard.Post(() => seen += "x"));
        shard.Post(() => seen += "a");
        shard.Post(() => seen += "b");
        Operation.PauseUntil(() => seen.Length >= 3);
        shard.Post(() => seen += "c");
        shard.StopWhen(() => seen.Length >= 4);
        Specification.Assert(seen is "xabc" or "axbc" or "abxc", "the posts ran as {0}", seen);
    }

    /// <summary>Two shards exchange batches of messages. Each message runs once, in its order.</summary>
    private static void Batches()
    {
        var seen = "";
        var other = TestShard.Start(static _ => { });
        var main = TestShard.Start(shard =>
        {
            Ask("a", () => Ask("c", static () => { }));
            Ask("b", static () => { });

            void Ask(string name, Action then) => shard.SendTo(other, () => other.SendTo(shard, () =>
            {
                seen += name;
                then();
            }));
        });
        main.StopWhen(() => seen.Length >= 3);
        other.StopWhen(static () => true);
        Specification.Assert(seen is "abc", "the messages ran as {0}", seen);
    }

    /// <summary>Jobs complete on the shard in their order, also after the disk thread was idle.</summary>
    private static void DiskJobs()
    {
        var done = new List<int>();
        var host = TestShard.Start(shard =>
        {
            var disk = new DiskThread("disk", shard.Fail);
            Add(1, () => Add(3, disk.Stop));
            Add(2, static () => { });

            void Add(int number, Action next)
            {
                var op = new EngineOp<int>(shard);
                op.Then(_ => next());
                disk.Add(new DiskJob<int>(shard, op, () => number, done.Add));
            }
        });
        host.StopWhen(() => done.Count >= 3);
        Specification.Assert(done is [1, 2, 3], "the jobs completed as {0}", string.Join(' ', done));
    }

    private static void DiskStop()
    {
        var done = 0;
        var disk = new DiskThread("disk", static error => throw error);
        disk.Add(new Job(() => done++));
        disk.Add(new Job(() => done++));
        disk.Stop();
        Specification.Assert(done == 2, "the disk stopped after {0} of 2 jobs", done);
    }

    private static void DiskFailure()
    {
        var error = new IOException();
        var host = TestShard.Start(shard =>
        {
            var disk = new DiskThread("disk", shard.Fail);
            disk.Add(new Job(() => throw error));
            disk.Add(new Job(static () => Specification.Assert(false, "a job ran after a failure")));
        });
        Specification.Assert(host.AwaitEnd() == error, "the shard ended without the disk's error");
    }

    /// <summary>A call that hangs in a folder store does not hold up the next call.</summary>
    private static void FolderHang()
    {
        var threads = new FolderThreads();
        var hasPassed = false;
        CoyoteTask.Wait(threads.Run(static () => true, CancellationToken.None));
        Func<bool>[] calls = [Hang, () => hasPassed = true];
        CoyoteTask.WaitAll([.. calls.Select(call => threads.Run(call, CancellationToken.None))]);
        threads.Stop();

        bool Hang()
        {
            Operation.PauseUntil(() => hasPassed);
            return true;
        }
    }

    private sealed class Job(Action execute) : IDiskJob
    {
        public void Execute() => execute();
    }
}
