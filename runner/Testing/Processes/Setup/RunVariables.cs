using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;
using System.Threading;
using Testbed.Foundation;
using Testbed.Testing.Common;

namespace Testbed.Testing.Processes.Setup;

/// <summary>The addresses and the folder of one run, as placeholders and as environment variables.</summary>
internal sealed class RunVariables(TestOptions options)
{
    private static readonly Dictionary<string, string[]> Usual = new()
    {
        ["bootstrap"] =
        [
            "KAFKA_BOOTSTRAP_SERVERS", "BOOTSTRAP_SERVERS", "KAFKA_BROKERS", "SPRING_KAFKA_BOOTSTRAP_SERVERS",
            "Kafka__BootstrapServers",
        ],
        ["registry"] =
        [
            "SCHEMA_REGISTRY_URL", "KAFKA_SCHEMA_REGISTRY_URL", "SPRING_KAFKA_PROPERTIES_SCHEMA_REGISTRY_URL",
            "SchemaRegistry__Url",
        ],
        ["dir"] = ["TESTBED_DIR"],
        ["job"] = ["TESTBED_JOB"],
        ["instance"] = ["TESTBED_INSTANCE"],
    };

    private static readonly string[] PortVariables = ["PORT", "SERVER_PORT", "ASPNETCORE_HTTP_PORTS"];

    /// <summary>It leaves out ${name}, which is a variable of a shell.</summary>
    private static readonly Regex Placeholder =
        new(@"(?<!\$)\{(?<name>[^{}\s]+)\}", RegexOptions.ExplicitCapture, Timeout.InfiniteTimeSpan);

    private readonly Dictionary<string, string> _values = [];

    /// <summary>The placeholders that each test has.</summary>
    public static IEnumerable<string> Names => Usual.Keys.Append("port");

    /// <summary>The port of the service's first instance.</summary>
    public int FirstPort { get; set; }

    public static bool IsReserved(string name) => Usual.ContainsKey(name);

    public void Set(string name, string value) => _values[name] = value;

    /// <summary>Sets {NAME}, {NAME.host} and {NAME.port}.</summary>
    public void SetAddress(string name, NetworkAddress address)
    {
        Set(name, $"{address}");
        Set($"{name}.host", address.Host);
        Set($"{name}.port", $"{address.Port}");
    }

    /// <summary>Sets {NAME} to a URL, and also {NAME.host} and {NAME.port}.</summary>
    public void SetUrl(string name, NetworkAddress address)
    {
        SetAddress(name, address);
        Set(name, $"http://{address}");
    }

    /// <summary>
    /// Replaces the known placeholders. Other braces stay, because they may be JSON or shell.
    /// </summary>
    /// <param name="text">A word of a command, a URL, or the value of a variable.</param>
    /// <param name="seat">The process that gets the text; null for the command of a flag.</param>
    public string Fill(string text, ProcessSeat? seat) =>
        Placeholder.Replace(text, found => ValueOf(found, seat) ?? found.Value);

    /// <summary>Fills a program's arguments. In the command of a shell, each value stays one word.</summary>
    public string[] Fill(IReadOnlyList<string> words, ProcessSeat? seat) =>
        [.. words.Select((word, at) => ShellLine.IsAt(words, at) ? FillLine(word, seat) : Fill(word, seat))];

    public Dictionary<string, string> EnvironmentOf(ProcessSeat? seat)
    {
        // With a buffer, a killed Python process would lose its last log lines.
        var variables = new Dictionary<string, string> { ["PYTHONUNBUFFERED"] = "1" };
        foreach (var (placeholder, value) in With(seat))
        {
            Array.ForEach(Usual.GetValueOrDefault(placeholder) ?? [], name => variables[name] = value);
        }
        if (NamesPort(seat))
        {
            Array.ForEach(PortVariables, name => variables[name] = $"{seat?.Port ?? FirstPort}");
        }
        foreach (var (name, value) in options.Variables)
        {
            variables[name] = Fill(value, seat);
        }
        return variables;
    }

    private string FillLine(string line, ProcessSeat? seat) => Placeholder.Replace(
        line,
        found => ValueOf(found, seat) is { } value && !ShellLine.IsEscaped(line, found.Index)
            ? ShellLine.Value(line, found.Index, value)
            : found.Value);

    private string? ValueOf(Match placeholder, ProcessSeat? seat) => placeholder.Groups["name"].Value switch
    {
        "port" => $"{seat?.Port ?? FirstPort}",
        var name => With(seat).FirstOrDefault(it => it.Key == name).Value,
    };

    /// <summary>A program keeps its own port unless the test or another program must find it.</summary>
    private bool NamesPort(ProcessSeat? seat)
    {
        var targets = options.Posts.Select(static it => it.Target).ToList();
        if (seat is not { Program: > 1 })
        {
            return targets.Exists(static it => it.StartsWith('/') || it.Contains("{port}"));
        }
        return options.Programs.SelectMany(static it => it.Command)
            .Concat(options.Variables.Select(static it => it.Value))
            .Concat(options.HttpServers.Select(static it => it.Source ?? ""))
            .Concat(targets)
            .Any(it => it.Contains($"{{{seat.Name}", StringComparison.Ordinal));
    }

    private IEnumerable<KeyValuePair<string, string>> With(ProcessSeat? seat) =>
        _values.Append(new("instance", $"{seat?.Instance ?? 0}"));
}

/// <summary>One instance of one program. Its processes follow each other there.</summary>
/// <param name="Index">Counts from 0 over all programs.</param>
/// <param name="Program">Counts from 1; the command after the -- is the first.</param>
/// <param name="Instance">Counts from 1 within the program.</param>
/// <param name="Name">The name in stories.</param>
/// <param name="Port">The value of {port}.</param>
internal sealed record ProcessSeat(int Index, int Program, int Instance, string Name, int Port);
