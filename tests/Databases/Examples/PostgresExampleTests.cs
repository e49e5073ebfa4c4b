using System;
using System.IO;
using Testbed.Testing.Simulation;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Databases;

/// <summary>
/// Runs the examples where PostgreSQL is installed. To use one in your own project, make its class public
/// and mark its method with [ClusterProperty].
/// </summary>
public sealed class PostgresExampleTests(ITestOutputHelper output)
{
    private const int LongRuns = 100;

    [FactWith(Need.Postgres)]
    public void The_outbox_passes() =>
        Check(typeof(OrderingExample), nameof(OrderingExample.Each_accepted_order_is_published), runs: 4);

    [FactWith(Need.Postgres)]
    public void The_idempotent_consumer_passes() =>
        Check(typeof(LedgerExample), nameof(LedgerExample.Each_payment_is_booked_once), runs: 8);

    [FactWith(Need.Long | Need.Postgres)]
    public void The_durable_inbox_passes() =>
        Check(typeof(DispatchExample), nameof(DispatchExample.Each_parcel_is_picked_up), runs: 3);

    [FactWith(Need.Postgres)]
    public void The_test_of_the_manual_passes()
    {
        var source = File.ReadAllText($"{RepositoryFolder.Root}/tests/Databases/Examples/BillingExample.cs");
        var page = File.ReadAllText($"{RepositoryFolder.Root}/docs/testing/simulated.md");

        Assert.Contains(source.Split("public void")[1], page);
        Check(typeof(BillingExample), nameof(BillingExample.Each_order_gets_one_invoice), runs: 3);
    }

    private void Check(Type example, string method, int runs)
    {
        var settings = new ScenarioSettings { MaxTest = LongTheoryAttribute.IsWanted ? LongRuns : runs };

        var summary = new ClusterScenario(example, method) { Settings = settings }.Check();

        output.WriteLine(summary);
        Assert.StartsWith($"Ok, passed {settings.MaxTest} runs", summary);
    }
}
