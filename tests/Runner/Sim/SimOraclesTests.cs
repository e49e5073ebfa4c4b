using System;
using System.Linq;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Operations;
using Xunit;

namespace Testbed.Tests.Runner.Sim;

/// <summary>What `sim oracles` prints.</summary>
public sealed class SimOraclesTests
{
    [Fact]
    public async Task Every_promise_is_a_line_with_who_watches_over_it()
    {
        var run = await Invocation.Run("sim", "oracles");
        Assert.Equal((ExitCode.Ok, ""), (run.ExitCode, run.Error));
        Assert.True(run.Lines.Length > 100, $"{run.Lines.Length} lines");
        Assert.Contains(run.Lines, static line => line.StartsWith("S3 ") && line.Contains(" CleanMarker "));
        Assert.Contains(run.Lines, static line => line.StartsWith("Q1 ") && line.Contains(" QuotasHold "));
    }

    [Fact]
    public async Task JSON_has_an_object_per_promise()
    {
        var run = await Invocation.Run("sim", "oracles", "--json");
        var rows = Array.ConvertAll(run.Lines, static line => JsonElement.Parse(line));
        var row = rows.Single(static row => row.GetProperty("id").GetString() == "S3");
        Assert.Equal("oracle", row.GetProperty("watch").GetString());
        Assert.Equal("CleanMarker", row.GetProperty("by").GetString());
        Assert.NotEqual("", row.GetProperty("promise").GetString());
    }
}
