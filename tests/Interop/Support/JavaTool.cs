using System.IO;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Interop;

/// <summary>
/// Where Apache Kafka's own tools are, and how they are called: a folder with one script `kafka`, which takes
/// the tool's name, or a Kafka as it is released, with bin/kafka-*.sh.
/// </summary>
internal static class JavaTool
{
    public static string? Home { get; } = RepositoryFolder.Beside("KAFKA_HOME", "kafka");

    public static CommandLine Command(string tool, params string[] arguments)
    {
        var command = KafkaLauncher.Path is { } launcher
            ? CommandLine.Of(launcher, [tool, .. arguments])
            : CommandLine.Of(Path.Combine(Home!, "bin", ReleasedName(tool)), arguments);
        return command with { Environment = JavaFlags.OfTools };
    }

    private static string ReleasedName(string tool) => tool switch
    {
        "producer-perf" => "kafka-producer-perf-test.sh",
        "class" => "kafka-run-class.sh",
        "connect-distributed" => "connect-distributed.sh",
        "mirror-maker" => "connect-mirror-maker.sh",
        _ => $"kafka-{tool}.sh",
    };
}
