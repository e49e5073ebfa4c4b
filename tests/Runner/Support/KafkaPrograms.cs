using System;
using System.Diagnostics;
using System.Threading.Tasks;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Runner;

/// <summary>Apache Kafka's broker and tools, by a <see cref="KafkaLauncher"/>.</summary>
internal static class KafkaPrograms
{
    /// <summary>Runs the launcher and gives what it printed. Throws when it fails.</summary>
    public static async Task<string> Run(string input, params string[] args)
    {
        var start = new ProcessStartInfo(KafkaLauncher.Path!, args);
        foreach (var (name, value) in args[0] == "start" ? JavaFlags.OfBrokers : JavaFlags.OfTools)
        {
            start.Environment[name] = value;
        }
        var run = await ProcessRun.Of(start, input);
        return run.ExitCode == 0
            ? run.Output
            : throw new InvalidOperationException(
                $"kafka {string.Join(' ', args)}: {run.Output}{run.Errors}");
    }
}
