using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop.Packages;

/// <summary>
/// Follows the tutorials in docs/start as a reader would: all shell blocks in one shell, from the checkout.
/// An edit that a page describes in words stands there as a command in an HTML comment, after "sh:".
/// </summary>
public sealed class TutorialTests : IDisposable
{
    /// <summary>Publishing takes minutes, so the package gets a script for the tested program.</summary>
    private const string WithoutPublishing = """
        dotnet() {
            case $1 in
                msbuild) echo 1.2.3 ;;
                publish) mkdir "$6" && cp "$WORK/testbed" "$6" && touch "$6/THIRD-PARTY-NOTICES.txt" ;;
                *) return 127 ;;
            esac
        }
        export -f dotnet
        forbid() { for tool; do eval "$tool() { return 127; }" && export -f "$tool"; done; }

        """;

    private static readonly Regex Step = new(
        "(?s)^```sh\n(?<commands>.*?)^```|^<!-- sh: (?<commands>.*?) -->",
        RegexOptions.Multiline,
        Regex.InfiniteMatchTimeout);

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <summary>The client comes from the system, and Debian's venv has no pip of its own.</summary>
    [FactWith(Need.Long | Need.TestRunners | Need.ConfluentPython)]
    public Task A_reader_finds_and_mends_the_bug_in_Python() => FindAndMend("python.md", """
        forbid node npm javac
        pip() { python -m pip "$@" --no-index; }
        python3() { /usr/bin/python3 "$@" --without-pip --system-site-packages; }
        """);

    [FactWith(Need.Long | Need.TestRunners | Need.KafkaJs)]
    public Task A_reader_finds_and_mends_the_bug_in_Node() => FindAndMend("nodejs.md", """
        forbid python3 javac
        export npm_config_prefer_offline=true npm_config_audit=false
        """);

    [FactWith(Need.Long | Need.TestRunners | Need.JavaTools)]
    public Task A_reader_finds_and_mends_the_bug_in_Java() => FindAndMend("java.md", """
        forbid python3 node npm
        export JAVA_TOOL_OPTIONS='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'
        """);

    /// <summary>This packs the checkout. The user's package sources and templates do not change.</summary>
    [FactWith(Need.Long)]
    public async Task A_reader_finds_and_mends_the_bug_in_the_simulator()
    {
        var (output, exitCodes) = await Follow("dotnet.md", """
            mkdir -p "$WORK/.nuget" && cp -r "$HOME/.nuget/NuGet" "$WORK/.nuget"
            export NUGET_PACKAGES=${NUGET_PACKAGES:-$HOME/.nuget/packages} DOTNET_CLI_HOME=$WORK HOME=$WORK
            """);

        Assert.True(exitCodes == "0 0 0 0 1 0 1 0 0", $"{exitCodes}\n{output}");
        Assert.Contains("Ok, passed 50 runs", output);
        Assert.Contains("greeter committed names-0", output);
    }

    private async Task FindAndMend(string page, string prelude)
    {
        var (output, exitCodes) = await Follow(page, WithoutPublishing + prelude);

        Assert.True(exitCodes == "0 0 1 0 0 0", $"{exitCodes}\n{output}");
        Assert.Contains("A record is lost: invoices lacks", output);
        Assert.Matches(@"Ok, [Bb]illing passed \d+ runs with \d+ faults", output);
    }

    private async Task<(string Output, string ExitCodes)> Follow(string page, string prelude)
    {
        TestbedProgram.WriteLauncher(_folder.Path);
        var text = await File.ReadAllTextAsync(Path.Join(RepositoryFolder.Root, "docs", "start", page));
        var steps = Step.Matches(text).Select(static it => it.Groups["commands"].Value.Trim()).ToList();
        if (!LongTheoryAttribute.IsWanted)
        {
            steps[^1] = steps[^1].Replace(" --input", " --runs 2 --rule-out all --input");
        }

        // In a step, each command but the last must succeed.
        var lines = steps.Select(static step => step.Replace("~/", "$WORK/").Replace("\n", " &&\n"))
            .Select(static step => $"{{ {step}\n}} 2>&1 </dev/null; echo $? >>\"$WORK/codes\"");
        var start = new ProcessStartInfo("bash", ["-c", string.Join('\n', lines.Prepend(prelude))])
        {
            WorkingDirectory = RepositoryFolder.Root,
            Environment = { ["WORK"] = _folder.Path, ["XDG_CACHE_HOME"] = _folder.PathOf("cache") },
        };
        var output = (await ProcessRun.Of(start)).Succeeded();
        return (output, string.Join(' ', await File.ReadAllLinesAsync(_folder.PathOf("codes"))));
    }
}
