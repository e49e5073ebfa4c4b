using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Testing;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>Runs the dialogues with the real library, several at a time because they mostly wait.</summary>
public sealed class RealDialogues : IDisposable
{
    private readonly SemaphoreSlim _places = new(12);
    private readonly Dictionary<string, Task<List<string>>> _runs;

    public RealDialogues() =>
        _runs = DialogueTests.All.ToDictionary(static one => one.Key, one => Run(one.Value));

    public Task<List<string>> Of(string name) => _runs[name];

    public void Dispose()
    {
        Task.WaitAny(Task.WhenAll(_runs.Values));
        _places.Dispose();
    }

    /// <summary>Waits for a limited time, because librdkafka sometimes never ends a consumer.</summary>
    private static void DisposeOrGiveUp(Talk talk)
    {
        var disposing = new Thread(talk.Dispose) { IsBackground = true };
        disposing.Start();
        disposing.Join(TimeSpan.FromSeconds(10));
    }

    private async Task<List<string>> Run(Action<Talk> dialogue)
    {
        await _places.WaitAsync().ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            await using var kafka = await TestCluster.Start();
            await kafka.CreateTopic("t");
            await kafka.CreateTopic("m", 3);
            return await Task.Factory.StartNew(
                () =>
                {
                    var talk = new Talk(null, kafka.BootstrapServers);
                    try
                    {
                        dialogue(talk);
                        return talk.Lines;
                    }
                    finally
                    {
                        DisposeOrGiveUp(talk);
                    }
                },
                TaskCreationOptions.LongRunning);
        }
        finally
        {
            _places.Release();
        }
    }
}
