using System.Globalization;
using System.Text.RegularExpressions;

namespace Testbed.Tests.Interop;

/// <summary>How a member of a group is started, and how it says what it has read.</summary>
internal static partial class MemberProgram
{
    /// <summary>The session timeout, after which the partitions of a killed member are reassigned.</summary>
    public const int SessionMs = 6_000;

    private static readonly string Session = SessionMs.ToString(CultureInfo.InvariantCulture);

    /// <summary>Returns the client that must be installed, or null for our own program.</summary>
    public static string? Client(MemberKind kind) => kind switch
    {
        MemberKind.Kcat => Clients.Kcat,
        MemberKind.KafkaJs => Clients.KafkaJs,
        MemberKind.KafkaPython => Clients.KafkaPython,
        MemberKind.ConfluentPython => Clients.ConfluentPython,
        MemberKind.JavaClassic or MemberKind.JavaConsumer => Clients.JavaTools,
        _ => null,
    };

    public static CommandLine Command(
        MemberKind kind, ClusterProcesses cluster, string topic, string group) => kind switch
    {
        // With -E it also goes on when for a moment no broker can be reached. librdkafka 2.0 does not
        // join until its next periodic metadata refresh if a broker dies during its first Metadata request.
        MemberKind.Kcat => cluster.KcatCommand(
            "-E", "-G", group, "-u", "-q", "-f", NumberedRecord.Format, "-X", "auto.offset.reset=earliest",
            "-X", $"session.timeout.ms={Session}", "-X", "heartbeat.interval.ms=1000",
            "-X", "topic.metadata.refresh.interval.ms=3000", topic),
        MemberKind.KafkaJs => Clients.NodeCommand("group.mjs", cluster.Bootstrap, topic, group, Session),
        MemberKind.KafkaPython => Clients.PythonCommand(
            Clients.KafkaPython, "group_kafka_python.py", cluster.Bootstrap, topic, group, Session),
        MemberKind.ConfluentPython => Clients.PythonCommand(
            Clients.ConfluentPython, "group_confluent.py", cluster.Bootstrap, topic, group, Session),
        MemberKind.JavaClassic => Java(cluster, topic, group, "classic", "--session-timeout", Session),
        MemberKind.JavaConsumer => Java(cluster, topic, group, "consumer"),
        MemberKind.TestbedClassic => Ours(
            cluster, topic, group, "classic", "--consumer-property", $"session.timeout.ms={Session}",
            "--consumer-property", "heartbeat.interval.ms=1000"),
        _ => Ours(cluster, topic, group, "consumer"),
    };

    /// <summary>A line with a record; other lines tell something else.</summary>
    public static Regex Line(MemberKind kind) => kind switch
    {
        MemberKind.JavaClassic or MemberKind.JavaConsumer => JavaLine(),
        MemberKind.TestbedClassic or MemberKind.TestbedConsumer => TestbedLine(),
        _ => PlainLine(),
    };

    private static CommandLine Java(
        ClusterProcesses cluster, string topic, string group, string protocol, params string[] others) =>
        Clients.JavaCommand(
            "verifiable-consumer", cluster.Bootstrap,
            ["--topic", topic, "--group-id", group, "--group-protocol", protocol, "--verbose", .. others]);

    private static CommandLine Ours(
        ClusterProcesses cluster, string topic, string group, string protocol, params string[] others) =>
        cluster.TestbedCommand(
        [
            "consume", "--topic", topic, "--group", group, "--from-beginning",
            "--property", "print.partition=true", "--property", "print.offset=true",
            "--consumer-property", $"group.protocol={protocol}", .. others,
        ]);

    [GeneratedRegex(
        "^(?<partition>[0-9]+) (?<offset>[0-9]+) (?<number>[0-9]+)\n",
        RegexOptions.ExplicitCapture | RegexOptions.Multiline,
        60_000)]
    private static partial Regex PlainLine();

    [GeneratedRegex(
        "^Partition:(?<partition>[0-9]+)\tOffset:(?<offset>[0-9]+)\t(?<number>[0-9]+)\n",
        RegexOptions.ExplicitCapture | RegexOptions.Multiline,
        60_000)]
    private static partial Regex TestbedLine();

    [GeneratedRegex(
        "^\\{.*\"name\":\"record_data\",.*\"value\":\"(?<number>[0-9]+)\",.*"
            + "\"partition\":(?<partition>[0-9]+),\"offset\":(?<offset>[0-9]+)\\}\n",
        RegexOptions.ExplicitCapture | RegexOptions.Multiline,
        60_000)]
    private static partial Regex JavaLine();
}
