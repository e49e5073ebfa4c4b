using System;
using System.Diagnostics;
using System.IO;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Testing;

/// <summary>The package's build file tunes .NET's compiler in a test project.</summary>
public sealed class CompilerSettingsTests
{
    [Theory]
    [InlineData("System.Runtime.TieredCompilation.CallCountThreshold", "1024")]
    [InlineData("System.Runtime.TieredCompilation.CallCountingDelayMs", "0")]
    public void The_test_process_has_the_setting(string name, string value) =>
        Assert.Equal(value, AppContext.GetData(name));

    [Fact]
    public void A_value_in_the_projects_template_replaces_only_its_own_setting()
    {
        using var folder = new TemporaryFolder();
        File.Copy(
            Path.Join(RepositoryFolder.Root, "runner/Testing/Simulation/Testbed.Testing.Simulation.targets"),
            folder.PathOf("Directory.Build.targets"));
        File.WriteAllText(folder.PathOf("a.csproj"), """<Project Sdk="Microsoft.NET.Sdk" />""");
        File.WriteAllText(
            folder.PathOf("runtimeconfig.template.json"),
            """{"configProperties": {"System.Runtime.TieredPGO": true}}""");
        string[] arguments =
            ["msbuild", folder.Path, "-p:IsTestProject=true", "-getItem:RuntimeHostConfigurationOption"];

        var options = ProcessRun.WaitFor(new ProcessStartInfo("dotnet", arguments)).Output;

        Assert.Contains("CallCountThreshold", options);
        Assert.DoesNotContain("TieredPGO", options);
    }
}
