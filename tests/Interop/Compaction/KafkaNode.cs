using System;
using System.Threading.Tasks;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Interop;

/// <summary>
/// One real Kafka, by a <see cref="KafkaLauncher"/>. Its directory goes with it.
/// </summary>
internal sealed class KafkaNode : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly int _port;

    private KafkaNode(int port) => _port = port;

    public string Address => $"127.0.0.1:{_port}";

    /// <summary>The log directory.</summary>
    public string Data => _folder.PathOf("kafka/data1");

    public static Task<KafkaNode> Start(params string[] settings) => Start(KafkaPort.Free(), settings);

    public static async Task<KafkaNode> Start(int port, string[] settings)
    {
        var node = new KafkaNode(port);
        try
        {
            string[] arguments =
                ["start", node._folder.PathOf("kafka"), "-p", $"{node._port}", "-h", "512m", .. settings];
            var start = CommandLine.Of(KafkaLauncher.Path!, arguments);
            var run = await ClientProgram.Run(start with { Environment = JavaFlags.OfBrokers });
            run.Succeeded();
            return node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc cref="ScenarioPlayer.PlayLines"/>
    public Task Tell(string dialogue) => ScenarioPlayer.PlayLines(Address, dialogue);

    public Task Stop() =>
        ClientProgram.Run(CommandLine.Of(KafkaLauncher.Path!, "stop", _folder.PathOf("kafka")));

    public async Task Restart()
    {
        var restart = CommandLine.Of(KafkaLauncher.Path!, "restart", _folder.PathOf("kafka"), "1");
        (await ClientProgram.Run(restart with { Environment = JavaFlags.OfBrokers })).Succeeded();
    }

    public async ValueTask DisposeAsync()
    {
        await Stop();
        _folder.Dispose();
    }
}
