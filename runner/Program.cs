using System;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Net;
using Testbed.Runner.Commands;
using Testbed.Runner.Commands.Executable;
using Testbed.Runner.Commands.Nodes;
using Testbed.Runner.Commands.Shell;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Runner;

/// <summary>The `testbed` program.</summary>
internal static class Program
{
    private const int NodePipesMax = 32;

    public static async Task<int> Main(string[] args)
    {
        if (OperatingSystem.IsWindows())
        {
            // A read from a child's pipe blocks a pool thread here, and each node or worker has two pipes.
            ThreadPool.SetMinThreads(NodePipesMax + (3 * Environment.ProcessorCount), 1);
        }
        ImageScripts.BecomeShell(args);
        var script = KafkaNames.OfThisProcess();
        args = script is null ? args : KafkaNames.Expand(script, args);
        args = TestClusterFlags.WithThoseOfFixture(args);
        BundledAssemblies.LoadSoon(isNode: args is ["start" or TestClusterCommand.Name, ..]);
        if (args is ["start" or "format" or "cluster" or "relocate" or "restore" or "store" or "backup", ..])
        {
            PrivateFiles.CloseNewFiles();
        }
        using var output = Output.Standard();
        output.IsKafkaScript = script is not null;
        return await CommandLine.Run(args, output);
    }
}
