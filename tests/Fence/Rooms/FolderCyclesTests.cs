using System.Collections.Generic;
using Xunit;

namespace Testbed.Tests.Fence;

/// <summary>Subfolders depend on each other in one direction only.</summary>
public class FolderCyclesTests
{
    [Theory]
    [InlineData("engine/Node")]
    [InlineData("sim")]
    [InlineData("runner")]
    [InlineData("runner/Commands")]
    [InlineData("runner/Commands/Nodes")]
    [InlineData("runner/Commands/Records")]
    [InlineData("runner/Commands/Sim")]
    [InlineData("runner/Operations")]
    [InlineData("runner/Server")]
    [InlineData("runner/Testing/Processes")]
    public void A_folder_has_no_cycle(string folder) =>
        Findings.AreNone(FolderCycles.In(folder, TidyFile.All));

    [Theory]
    [InlineData("engine/Maintenance")]
    [InlineData("runner/Testing/Simulation")]
    public void A_folder_uses_only_those_below_it_in_the_readme(string folder) =>
        Findings.AreNone(FolderCycles.AgainstReadme(folder, TidyFile.All));

    [Theory]
    [InlineData("| `High/` | |\n| `Low/` | is used by `High/` |", null)]
    [InlineData("| `Low/`, `High/` | |", "x/High/Top.cs uses Bottom, but Low/ stands above High/")]
    [InlineData("| `High/` | |\n| `Low/Deep/` | |", "x/README.md does not list Low/")]
    public void A_use_against_the_readme_is_found_without_a_cycle(string table, string? finding)
    {
        var findings = FolderCycles.AgainstReadme("x",
        [
            new("x/README.md", table),
            new("x/High/Top.cs", "class Top : Bottom;"),
            new("x/Low/Bottom.cs", "class Bottom;"),
        ]);

        Assert.Equal(finding is null ? 0 : 1, findings.Count);
        Assert.All(findings, found => Assert.StartsWith(finding, found));
    }

    [Theory]
    [InlineData("System.Collections.Generic.List<Top> _field;", "Top")]
    [InlineData("int Read() => Top.Constant;", "Top")]
    [InlineData("int Read() => 1.Twice();", "Twice")]
    [InlineData("int Read() => 1.Half;", "Half")]
    [InlineData("[Marked] int _field;", "Marked")]
    public void A_use_of_a_higher_folder_closes_a_cycle(string member, string name) => Assert.StartsWith(
        "High > Middle.cs > Low > High: x/High/Top.cs uses Middle; x/Middle.cs uses Bottom; "
            + $"x/Low/Deep/Bottom.cs uses {name}.",
        Assert.Single(CyclesWith(member)));

    [Theory]
    [InlineData("int Top => 1; int Read() => Top;")]
    [InlineData("/** <see cref=\"Top\"/> */ string Read() => \"Top\";")]
    public void An_equal_word_is_no_use(string member) => Assert.Empty(CyclesWith(member));

    [Fact]
    public void A_folder_that_has_moved_fails() => Assert.NotEmpty(FolderCycles.In("gone", TidyFile.All));

    private static IReadOnlyList<string> CyclesWith(string member) => FolderCycles.In("x",
    [
        new("x/High/Top.cs", """
            class Top : Middle { public const int Constant = 1; }
            class MarkedAttribute : System.Attribute;
            static class Numbers
            {
                public static int Twice(this int it) => 2 * it;
                extension(int it) { public int Half => it / 2; }
            }
            """),
        new("x/Middle.cs", "class Middle : Bottom;"),
        new("x/Low/Deep/Bottom.cs", $"class Bottom {{ {member} }}"),
    ]);
}
