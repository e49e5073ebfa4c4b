using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Net;
using Testbed.Operations;
using Testbed.Runner.Commands;
using Testbed.Runner.Commands.Terminal;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner.Serving;

/// <summary>Three controllers with settings files found a cluster only when an operator says so.</summary>
public sealed class FoundingTests : IAsyncLifetime, IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly int[] _ports = [KafkaPort.Free(), KafkaPort.Free(), KafkaPort.Free()];
    private readonly Dictionary<int, (CancellationTokenSource Stop, Task Run)> _running = [];

    [Fact]
    public async Task Empty_controllers_wait_until_one_has_the_flag()
    {
        Task[] serving = [Start(1), Start(2), Start(3)];
        await Task.WhenAny(serving).EndsWithin(TimeSpan.FromSeconds(4));
        Assert.DoesNotContain(serving, static it => it.IsCompleted);

        await Stop(3);

        await Task.WhenAll(serving[0], serving[1], Start(3, "--new-cluster"));
    }

    [Fact]
    public async Task A_voter_that_has_run_is_not_formatted_again()
    {
        Assert.Equal(ExitCode.Ok, (await Format(1)).ExitCode);
        Assert.Equal(ExitCode.Ok, (await Format(2)).ExitCode);
        await Task.WhenAll(Start(1), Start(2));
        Assert.Contains("will catch up", (await Format(3)).Text);
        await Start(3);
        await Task.WhenAll(Stop(2), Stop(3));
        Directory.Delete(_folder.PathOf("2"), recursive: true);
        Directory.Delete(_folder.PathOf("3"), recursive: true);

        Assert.Contains("Formatting could erase that metadata", (await Format(2)).Error);

        await Format(2, "--ignore-formatted");
        await Format(3, "--accept-metadata-loss");
        Assert.Contains("formatted=false", File.ReadAllText(_folder.PathOf("2/meta.properties")));
        Assert.DoesNotContain("formatted=false", File.ReadAllText(_folder.PathOf("3/meta.properties")));
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_running.Keys.ToList().Select(Stop));

    public void Dispose() => _folder.Dispose();

    private Task<Invocation> Format(int id, params string[] flags) =>
        Invocation.Run(["format", "--config", ConfigOf(id), .. flags]);

    /// <summary>Completes when the node serves.</summary>
    private Task Start(int id, params string[] flags)
    {
        var serving = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var stop = new CancellationTokenSource();
        _running[id] = (stop, Run());
        return serving.Task.WaitAsync(TimeSpan.FromSeconds(60));

        async Task Run()
        {
            using var printed = new OutputThatTells(() => serving.TrySetResult());
            using var output = new Output(Stream.Null, printed, TextWriter.Null);
            await CommandLine.Run(["start", "--config", ConfigOf(id), .. flags], output, stop.Token);
        }
    }

    private async Task Stop(int id)
    {
        _running.Remove(id, out var node);
        await node.Stop.CancelAsync();
        await node.Run;
        node.Stop.Dispose();
    }

    private string ConfigOf(int id)
    {
        var path = _folder.PathOf($"{id}.properties");
        var voters = _ports.Select(static (port, index) => $"{index + 1}@127.0.0.1:{port}");
        File.WriteAllLines(path,
        [
            $"node.id={id}", "process.roles=broker,controller", "controller.listener.names=CONTROLLER",
            $"listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:{_ports[id - 1]}",
            $"controller.quorum.voters={string.Join(',', voters)}", "http.listener=none",
            $"log.dirs={_folder.PathOf($"{id}").Replace('\\', '/')}",
        ]);
        return path;
    }
}
