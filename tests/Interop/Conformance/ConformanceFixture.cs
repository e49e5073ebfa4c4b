using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>
/// One run of the scenarios against fresh brokers: one with the defaults, two with settings, and three.
/// </summary>
public sealed class ConformanceFixture : IAsyncLifetime
{
    /// <summary>The areas that brokers without share groups answer.</summary>
    public static IReadOnlyList<string> Areas { get; } =
    [
        "frames", "api-versions", "metadata", "topics", "produce", "fetch", "fetch-sessions", "offsets",
        "idempotence", "configs", "admin", "security", "groups", "group-offsets", "consumer-groups",
        Transactions, Tuned, Acls, Cluster,
    ];

    private const string Transactions = "transactions";
    private const string Tuned = "tuned";    // brings its own settings
    private const string Acls = "acls";      // brings its own settings
    private const string Cluster = "cluster";    // asks three brokers

    internal IReadOnlyList<ScenarioResult> Results { get; private set; } = [];

    /// <summary>The results of <see cref="SpreadScenarios"/>.</summary>
    internal IReadOnlyList<ScenarioResult> SpreadResults { get; private set; } = [];

    /// <summary>The keys of the APIs that the broker serves.</summary>
    internal IReadOnlySet<int> Served { get; private set; } = new HashSet<int>();

    public async Task InitializeAsync()
    {
        if (Clients.Find(Clients.Conformance).SkipReason is not null)
        {
            return;
        }
        // The cluster's scenarios wait most of the time.
        var runs = await Task.WhenAll(RunAlone(), RunCluster());
        Results = [.. runs.SelectMany(static one => one)];
        SpreadResults = await RunSpread();
    }

    public Task DisposeAsync() => Task.CompletedTask;

    private async Task<IReadOnlyList<ScenarioResult>> RunAlone()
    {
        IReadOnlyList<ScenarioResult> results;
        await using (var broker = await BrokerProcess.Start())
        {
            Served = await AskServed(broker);
            var areas = Areas.Where(static area => area is not (Tuned or Acls or Cluster));
            results = await Run(broker, broker.Bootstrap, areas.Select(Clients.ScenarioFile));
        }
        return [.. results, .. await RunWithSettings(Tuned), .. await RunWithSettings(Acls)];
    }

    private static async Task<IReadOnlyList<ScenarioResult>> RunWithSettings(string area)
    {
        var settings = await ClientProgram.Run(
            Clients.ConformanceCommand(["scenario", "--settings", Clients.ScenarioFile(area)]));
        await using var broker = await BrokerProcess.Start([.. settings.Lines]);
        return await Run(broker, broker.Bootstrap, [Clients.ScenarioFile(area)]);
    }

    private static async Task<IReadOnlyList<ScenarioResult>> RunCluster()
    {
        await using var cluster = await ClusterProcesses.Start(new LoopbackNetwork());
        // On a busy machine the first topic can take longer than the scenarios have patience.
        await new ReplicatedTopic(cluster, "first", partitionCount: 3).Create();
        return await Run(cluster.Node(1), cluster.Bootstrap, [Clients.ScenarioFile(Cluster)]);
    }

    private static async Task<IReadOnlyList<ScenarioResult>> RunSpread()
    {
        using var folder = new TemporaryFolder();
        await using var cluster =
            await ClusterProcesses.Start(new LoopbackNetwork(), SpreadScenarios.Settings);
        await new ReplicatedTopic(cluster, "first", partitionCount: 3).Create();
        await SpreadScenarios.PlaceCoordinators(cluster);
        var files = SpreadScenarios.Areas.Select(area => SpreadScenarios.Write(area, folder));
        return await Run(cluster.Node(1), cluster.Bootstrap, files);
    }

    /// <param name="broker">Whose words to show when the run is cut short.</param>
    /// <param name="bootstrap">All brokers to ask.</param>
    /// <param name="files">The scenarios to run.</param>
    private static async Task<IReadOnlyList<ScenarioResult>> Run(
        BrokerProcess broker, string bootstrap, IEnumerable<string> files)
    {
        var run = await ClientProgram.Run(Clients.ConformanceCommand(
            ["scenario", "-j", "2", bootstrap, .. files]));
        try
        {
            return ScenarioResult.ParseAll(run.Lines);
        }
        catch (System.FormatException error)
        {
            throw run.Failure(error.Message, broker);
        }
    }

    private static async Task<IReadOnlySet<int>> AskServed(BrokerProcess broker)
    {
        const string Asker = """{"clientSoftwareName":"interop","clientSoftwareVersion":"1"}""";
        var run = await ClientProgram.Run(
            Clients.ConformanceCommand([broker.Bootstrap, "ApiVersions", "3", Asker]));
        using var answer = System.Text.Json.JsonDocument.Parse(run.Succeeded(broker).Text);
        return answer.RootElement.GetProperty("apiKeys").EnumerateArray()
            .Select(static api => api.GetProperty("apiKey").GetInt32()).ToHashSet();
    }
}
