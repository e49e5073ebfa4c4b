using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net.Http;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop.Packages;

/// <summary>Runs the scenarios of scenarios/all.txt with each package, so that all behave alike.</summary>
[Collection(nameof(ReleaseFiles))]
public sealed class ScenarioTests(ReleaseFiles release) : IDisposable
{
    private const int PortCount = 3;

    private static readonly string Folder = Path.Join(Clients.TestFolder, "Packages", "scenarios");

    private readonly TemporaryFolder _folder = new();

    [Fact]
    public async Task The_NuGet_package_passes()
    {
        await using var driver = new ScenarioDriver();
        await Run(driver.Call, () => Task.FromResult(driver.ClientConfig));
    }

    [FactWith(Need.TestRunners)]
    public Task The_wheel_passes() => RunProcess("""
        PYTHONPATH=$(echo "$RELEASE"/*linux*"$(uname -m)".whl)
        /usr/bin/python3 -m pip install -q --no-index --target site "$PYTHONPATH" >&2
        PYTHONPATH=site PYTHONUTF8=1 exec /usr/bin/python3 driver.py
        """);

    [FactWith(Need.TestRunners)]
    public Task The_npm_package_passes() => RunProcess("""
        echo {} >package.json
        npm install --offline --no-audit "$RELEASE"/testbed-kafka-{[0-9],$PLATFORM}*.tgz >&2
        exec node driver.mjs
        """);

    [FactWith(Need.Long | Need.TestRunners)]
    public Task The_jar_passes() => RunProcess("""
        jar=$(echo "$RELEASE"/testbed-junit-*-$CLASSIFIER.jar)
        exec java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$jar" Driver.java
        """);

    public void Dispose() => _folder.Dispose();

    private static async Task Run(
        Func<string, Task<string>> call, Func<Task<IDictionary<string, string>>> config)
    {
        var text = await File.ReadAllTextAsync(Path.Join(Folder, "all.txt"));
        var firstPort = KafkaPort.Free(PortCount);
        for (var index = 0; index < PortCount; index++)
        {
            text = text.Replace($"PORT{index}", $"{firstPort + index}");
        }
        using var client = new ScenarioClient(config);
        foreach (var line in text.Split('\n').Where(static it => it is not ("" or ['#', ..])))
        {
            var parts = line.Split(" -> ");
            var words = parts[0].Split(' ');
            if (words is ["reset" or "close"])
            {
                client.Close();
            }
            var result = await Deadline.Of(words[0] == "client" ? client.Call(words[1..]) : call(parts[0]));
            DeleteKeptData(result);

            var pattern = Regex.Escape(parts.ElementAtOrDefault(1) ?? "ok").Replace(@"\.\.\.", ".*");
            Assert.True(
                Regex.IsMatch(result, $"^{pattern}", RegexOptions.NonBacktracking), $"{line}\n{result}");
        }
    }

    /// <summary>The deletion fails if the report names a folder without the broker's files.</summary>
    private static void DeleteKeptData(string report)
    {
        if (report.Split(' ').FirstOrDefault(static it => it.Contains("testbed-kept-")) is { } word)
        {
            var folder = word.TrimEnd('.');
            Directory.Delete(Path.Join(folder, "0", "orders-0"), recursive: true);
            Directory.Delete(folder, recursive: true);
        }
    }

    private async Task RunProcess(string script)
    {
        var prelude = $"cd '{_folder.Path}'; cp '{Folder}'/* .\n";
        await using var driver = ChildProcess.Start(CommandLine.Of("bash", "-euc", prelude + script) with
        {
            Environment = await release.EnvironmentIn(_folder),
        });
        var count = 0;
        await Run(Call, async () =>
        {
            using var http = new HttpClient();
            var description = JsonNode.Parse(await http.GetStringAsync(await Call("control")))!;
            return description["clientConfig"].Deserialize<Dictionary<string, string>>()!;
        });

        async Task<string> Call(string line)
        {
            await driver.Input.WriteAsync(Encoding.UTF8.GetBytes($"{line}\n"));
            await driver.Input.FlushAsync();
            Assert.True(await driver.Prints(++count, Deadline.Limit), $"{line}\n{driver.ErrorText}");
            return driver.OutputText.Split('\n')[count - 1];
        }
    }
}
