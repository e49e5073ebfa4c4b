using System.Diagnostics;
using System.Runtime.Versioning;
using System.Threading.Tasks;
using Testbed.Runner.Commands.Test;
using Testbed.Testing.Processes.Launchers;
using Testbed.Testing.Processes.Setup;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner.Trials;

/// <summary>Runs a user's command with placeholders and variables in a real shell.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class ShellCommandTests
{
    private const string Folder = "/a b/it's \"$HOME\" `x` \\*";

    [Theory]
    [InlineData("printf [%s] {dir}/x", $"[{Folder}/x]")]
    [InlineData("cat <<END\nit's {dir}\nEND\nprintf [%s] {dir}", $"it's {Folder}\n[{Folder}]")]
    [InlineData("cat <<'END'\n{dir}\nEND\nprintf [%s] {dir}", $"{Folder}\n[{Folder}]")]
    [InlineData("printf [%s] \"it's {dir}\"", $"[it's {Folder}]")]
    [InlineData("printf [%s] '\"{dir}'", $"[\"{Folder}]")]
    [InlineData("printf [%s] \"$(printf %s {dir})\"", $"[{Folder}]")]
    [InlineData("# it's\nprintf [%s] \\' {dir}", $"['][{Folder}]")]
    [InlineData("dir=own; printf [%s] ${dir} {other}", "[own][{other}]")]
    [InlineData("printf [%s] \"`printf %s {dir}`\"", $"[{Folder}]")]
    [InlineData("a=`printf %s \"{dir}\" '{dir}'`; printf [%s] \"$a\"", $"[{Folder}{Folder}]")]
    [InlineData("printf [%s] \\{dir} \\\\{dir}", $"[{{dir}}][\\{Folder}]")]
    [InlineData(
        "sh -c 'printf [%s] {dir} \"{dir}\"' && printf [%s] {dir}", $"[{Folder}][{Folder}][{Folder}]")]
    [InlineData("env /bin/sh -ec \"printf [%s] '{dir}' \\\"{dir}\\\"\"", $"[{Folder}][{Folder}]")]
    [InlineData("sh -c 'sh -c '\\''printf [%s] {dir}'\\'", $"[{Folder}]")]
    [InlineData("sh -c 'printf [%s] \"$0\"' {dir}", $"[{Folder}]")]
    [InlineData("eval 'printf [%s] {dir}'", $"[{Folder}]")]
    [InlineData("printf [%s] 'sh -c {dir}'", $"[sh -c {Folder}]")]
    public async Task A_placeholder_stays_one_word(string line, string printed)
    {
        var variables = new RunVariables(new() { Command = [], Name = "a", Inputs = [] });
        variables.Set("dir", Folder);

        Assert.Equal(printed, await Run(variables.Fill(GuardedProcess.InShell(line), seat: null)));
    }

    [Theory]
    [InlineData("printf [%s] '$${PATH}'", "[${PATH}]")]
    [InlineData("printf [%s] 'a ${NOT_SET:-b c}'", "[a b c]")]
    [InlineData("own=1; printf [%s] \"${own}\" '${own}'", "[1][${own}]")]
    public async Task A_variable_of_a_file_is_filled_as_the_manual_says(string line, string printed) =>
        Assert.Equal(printed, await Run(GuardedProcess.InShell(YamlValues.ExpandForShell(line))));

    private static async Task<string> Run(string[] words) =>
        (await ProcessRun.Of(new ProcessStartInfo(words[0], words[1..]))).Succeeded();
}
