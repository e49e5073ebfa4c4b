using System.CommandLine;

namespace Testbed.Runner.Commands;

/// <summary>`testbed cluster-id`: prints the id of a running cluster, as `kafka-cluster.sh` does.</summary>
internal static class ClusterIdCommand
{
    public static Command Build(Output output)
    {
        var client = new ClientFlags("--config");
        var command = new Command("cluster-id", "Prints the id of a running cluster.");
        client.AddTo(command);
        command.SetAction(async (parsed, cancel) =>
        {
            await using var session = new ClientSession(client.Target(parsed));
            var cluster =
                await session.Query(static it => it.DescribeCluster(ClientSession.QueryTimeoutMs), cancel);
            output.WriteLine($"Cluster ID: {cluster.Id}");
            return ExitCode.Ok;
        });
        return command;
    }
}
