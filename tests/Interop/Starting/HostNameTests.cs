using System.Threading.Tasks;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>The name that clients are told of a broker that listens on all addresses.</summary>
public sealed class HostNameTests
{
    private const string Name = "kafka-1.example.test";
    private const string Rename = $"hostname {Name} && exec \"$0\" \"$@\"";

    [FactWith(Need.OwnHostName)]
    public async Task The_domain_of_the_machine_is_advertised_too()
    {
        await using var broker = await BrokerProcess.StartAt(
            static start => CommandLine.Of(
                "unshare", ["--uts", "sh", "-c", Rename, start.Program, .. start.Arguments]),
            "listeners=PLAINTEXT://0.0.0.0:0");
        var run = await ClientProgram.Run(
            TestbedProgram.Run("brokers", "--bootstrap-server", $"127.0.0.1:{broker.Port}"));
        Assert.Contains($" {Name}:{broker.Port} ", run.Text);
    }
}
