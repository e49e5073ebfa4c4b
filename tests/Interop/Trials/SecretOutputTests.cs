using System;
using System.IO;
using System.Linq;
using System.Runtime.Versioning;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>
/// A failing `testbed test` with secrets in all its inputs, and a service that prints them.
/// </summary>
[UnsupportedOSPlatform("windows")]
public sealed class SecretOutputTests : IDisposable
{
    private readonly TestedWorker _test = new();

    public void Dispose() => _test.Dispose();

    [FactWith(Need.KafkaPython)]
    public Task No_output_has_a_secret() => Check(seed: 1, "--json");

    [TheoryWith(Need.Long | Need.KafkaPython)]
    [InlineData(2, "--json=false")]
    [InlineData(3, "--json=false")]
    [InlineData(4, "--json")]
    public Task No_output_has_a_secret_of_further_seeds(ulong seed, string form) => Check(seed, form);

    private async Task Check(ulong seed, string form)
    {
        var made = new MadeUpSecrets(seed);
        var (variables, inherited) = (made.Variables(), made.Variables());
        var failures = Path.Join(_test.Folder, "failures");
        string[] words =
        [
            "test", form, "--failures", failures, "--junit", Path.Join(failures, "report.xml"),
            "--input", $"orders={_test.Save("orders", $"{made.Record(1)}\n{made.Record(2)}")}",
            .. variables.SelectMany(static it => new[] { "--env", $"{it.Key}={it.Value}" }),
            "--env", $"VALUES={Path.Join(_test.Folder, "values")}", "--before", made.ShellCommand(),
            "--replay", "burst:all:kill,1,before,produce,out,1,0", "--runs", "1", "--pause", "1",
            "--", TestedWorker.Python, TestedWorker.SourceOf("tells_secrets.py"), .. made.Arguments(),
        ];
        _test.Save("values", JsonSerializer.Serialize(made.Values));

        var run = await ClientProgram.Run(TestbedProgram.Run(words) with
        {
            Environment = inherited.ToDictionary(static it => $"OWN_{it.Key}", static it => it.Value),
        });

        Assert.True(run.ExitCode == 1, run.Text + run.Errors);
        var files = Directory.GetFiles(failures);
        Assert.Equal(4, files.Length);
        made.AssertNoneIn([.. files.Select(File.ReadAllText), run.Text, run.Errors]);
        Assert.Contains("hidden0", await File.ReadAllTextAsync(Path.Join(failures, "tells_secrets.log")));
        Assert.DoesNotContain(files, static it => File.GetUnixFileMode(it).HasFlag(UnixFileMode.OtherRead));
    }
}
