using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using Microsoft.Extensions.DependencyInjection;
using Testbed.Testing.Simulation;
using WebProbe;
using Xunit;

namespace Testbed.Tests.Testing;

/// <summary>The test's services and settings in a compiled program.</summary>
public sealed class HostingTests
{
    [Theory]
    [InlineData("application")]
    [InlineData("autofac")]
    [InlineData("web")]
    [InlineData("classic")]
    [InlineData("plain")]
    public void The_services_and_settings_of_the_test_win(string style) =>
        CalmRun.Passes<Styled>(nameof(Styled.Replace), style);

    [Theory]
    [InlineData("bare", nameof(Styled.Replace), "ConfigureServices had no effect on app")]
    [InlineData("bare", nameof(Styled.Set), "Settings had no effect on app")]
    [InlineData("throwing", nameof(Styled.Set), "app threw InvalidDataException: planted")]
    public void A_hidden_problem_fails_the_test(string style, string test, string words) =>
        Assert.Contains(words, CalmRun.Problem<Styled>(test, style));

    [ClusterProperty(MaxTest = 1, Brokers = 1)]
    public void A_fake_outlives_restarts_unless_a_factory_creates_it(SimulatedCluster cluster)
    {
        var byType = Run("type", services => services.AddSingleton<ILedger, FakeLedger>());
        var byInstance = Run("instance", services => services.AddSingleton<ILedger>(new FakeLedger()));
        var byFactory = Run("factory", services => services.AddSingleton<ILedger>(_ => new FakeLedger()));

        cluster.RunFor(TimeSpan.FromSeconds(25));

        Assert.Equal(["#1#2#3", "#1#2#3", "#1#1#1"], new[] { byType, byInstance, byFactory }.Select(
            service => string.Concat(service.Output.Where(line => line.StartsWith('#')))));

        SimulatedService Run(string name, Action<IServiceCollection> configure) => cluster
            .RunProgram<ProbeProgram>(name, new() { Arguments = ["throwing"], ConfigureServices = configure })
            .RestartsAfter<InvalidDataException>();
    }

    private sealed class Styled(string style)
    {
        private readonly ProgramOptions _options = new()
        {
            Arguments = [style], Settings = { ["shop:name"] = "test", ["Shop:Zone"] = "added" },
        };

        public void Replace(SimulatedCluster cluster)
        {
            var ledger = new FakeLedger();
            cluster.RunProgram<ProbeProgram>(
                "app", _options with { ConfigureServices = all => all.AddSingleton<ILedger>(ledger) });
            cluster.RunFor(TimeSpan.FromSeconds(1));
            Assert.Equal("test [name, test][zone, added]", Assert.Single(ledger.Lines), ignoreCase: true);
        }

        public void Set(SimulatedCluster cluster)
        {
            cluster.RunProgram<ProbeProgram>("app", _options);
            cluster.RunFor(TimeSpan.FromSeconds(11));
        }
    }

    private sealed class FakeLedger : ILedger
    {
        public List<string> Lines { get; } = [];

        public void Write(string line)
        {
            Lines.Add(line);
            Console.WriteLine($"#{Lines.Count}");
        }
    }
}
