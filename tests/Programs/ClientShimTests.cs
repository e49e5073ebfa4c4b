using Habits;
using Xunit;

namespace Testbed.Tests.Programs;

/// <summary>A program gets simulated clients from Confluent's own builders.</summary>
public sealed class ClientShimTests
{
    [Theory]
    [InlineData(nameof(KafkaUses.OverriddenBuild), "QUIET 1")]
    [InlineData(nameof(KafkaUses.SharedTransaction), "committed 3")]
    [InlineData(nameof(KafkaUses.AdminExtensions), "0 2 0 True False")]
    [InlineData(nameof(KafkaUses.Tokens), "Local_Authentication")]
    public void A_program_uses_Confluent_Kafka_unchanged(string use, string printed) =>
        Assert.Equal([printed], HabitRun.Output(HabitRun.Of($"{nameof(KafkaUses)}.{use}")));
}
