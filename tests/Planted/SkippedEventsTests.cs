using System.IO;
using System.Linq;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Planted;

/// <summary>A check of an event that its oracle has declined could never fail.</summary>
public sealed class SkippedEventsTests
{
    [Fact]
    public void An_oracle_that_declines_appends_names_none_of_their_events()
    {
        var declining = Directory
            .GetFiles(Path.Combine(RepositoryFolder.Root, "sim"), "*.cs", SearchOption.AllDirectories)
            .Select(File.ReadAllText)
            .Where(static source => source.Contains("ReadsAppends => false"))
            .ToList();

        Assert.NotEmpty(declining);
        Assert.All(declining, static source => Assert.DoesNotMatch(
            @"\b(BatchAppended|LogWritten|FollowerFetched|HighWatermarkMoved|AppendAcknowledged|LogFacts)\b",
            source));
    }
}
