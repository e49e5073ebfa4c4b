using Habits;
using Testbed.Testing.Simulation;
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

    [Theory]
    [InlineData(false, "NoError 20, NoError 20")]
    [InlineData(true, "refresh 0, refresh 20, NoError 20, refresh 30, refresh 40, NoError 40")]
    public void Tokens_expire_only_if_the_test_requires_them(bool isRequired, string printed)
    {
        var options = HabitRun.Of($"{nameof(KafkaUses)}.{nameof(KafkaUses.RefreshedTokens)}");
        var run = HabitRun.Run(options, (cluster, service) =>
        {
            if (isRequired)
            {
                cluster.RequireTokens();
            }
            cluster.RunUntil(() => !service.IsRunning);
            Assert.Equal([printed], service.Output);
        });

        Assert.Null(run.World.Violation);
    }
}
