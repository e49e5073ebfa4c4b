using System;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Net;

namespace Testbed.Tests.Benchmarks;

/// <summary>Runs Testbed's clients on a thread of their own, for callers that use ordinary tasks.</summary>
internal sealed class ClientShard : IAsyncDisposable
{
    private readonly ShardHost _host = new(new ShardOptions { Id = new ShardId(new NodeId(0), 0) });

    public ClientShard() => _host.Start(static _ => { });

    /// <summary>Only the steps that this object runs may use it.</summary>
    public IShard Shard => _host;

    public async Task<T> Run<T>(Func<EngineTask<T>> step)
    {
        var result = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        _host.Post(() => _ = Complete());
        return await Task.WhenAny(result.Task, _host.Completion) == result.Task
            ? await result.Task
            : throw new InvalidOperationException("a measuring client failed", await _host.Completion);

        async EngineTask Complete() => result.SetResult(await step());
    }

    public Task Do(Func<EngineTask> step) => Run(async () =>
    {
        await step();
        return true;
    });

    public async ValueTask DisposeAsync()
    {
        _host.Stop();
        await _host.Completion;
    }
}
