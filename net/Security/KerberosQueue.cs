using System;
using System.Collections.Generic;
using System.Threading;
using Testbed.Client;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// Runs blocking calls of the Kerberos library one after another, on a thread that ends with the last call.
/// The library cannot be interrupted, so a call that takes too long fails on the shard and runs on.
/// </summary>
/// <param name="lateProblem">The problem of such a call, and of a call that finds the queue full.</param>
internal sealed class KerberosQueue(string lateProblem)
{
    private readonly Queue<Call> _calls = new();    // the first one is running

    public EngineOp<KerberosResult> Run(IShard shard, Func<KerberosResult> work)
    {
        var call = new Call(shard, work, KerberosResult.Failure(lateProblem, isTemporary: true));
        lock (_calls)
        {
            if (_calls.Count >= Limits.PendingLogins)
            {
                call.Run(0);
                return call.Done;
            }
            _calls.Enqueue(call);
            if (_calls.Count == 1)
            {
                new Thread(() => Drain(call)) { IsBackground = true, Name = "kerberos" }.Start();
            }
        }
        return call.Done;
    }

    private void Drain(Call? call)
    {
        while (call is not null)
        {
            call.Execute();
            lock (_calls)
            {
                _calls.Dequeue();
                _calls.TryPeek(out call);
            }
        }
    }

    /// <summary>The shard runs a call at its result or at its deadline, whichever comes first.</summary>
    private sealed class Call : IWork
    {
        private readonly IShard _shard;
        private readonly TimerId _deadline;
        private volatile Func<KerberosResult>? _work;    // null once the shard has a result
        private volatile KerberosResult _result;

        public Call(IShard shard, Func<KerberosResult> work, KerberosResult late)
        {
            (_shard, _work, _result, Done) = (shard, work, late, new(shard));
            _deadline = shard.SetTimer(shard.Now.PlusMs(Limits.KerberosWaitMs), this, 0);
        }

        public EngineOp<KerberosResult> Done { get; }

        public void Execute()
        {
            if (_work is { } work)
            {
                _result = work();
                _shard.Post(this, 0);
            }
        }

        public void Run(long token)
        {
            if (!Done.IsCompleted)
            {
                _work = null;
                _shard.Cancel(_deadline);
                Done.Complete(_result);
            }
        }
    }
}
