using System;
using System.IO;
using Xunit;

namespace Testbed.Tests.Fence;

public sealed class TestCommandTests
{
    [Fact]
    public void CI_runs_the_test_command_of_the_README_word_for_word()
    {
        var command = Assert.Single(
            File.ReadLines(Repository.Path("README.md")),
            static line => line.StartsWith("dotnet test", StringComparison.Ordinal));

        var script = File.ReadAllText(Repository.Path(".ci/run"));

        Assert.Contains($" {command} 2>&1", script);
    }
}
