using System;
using System.IO;
using System.Linq;
using System.Text.Json;
using Confluent.Kafka;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>A handler of Wolverine, with the durable inbox and outbox.</summary>
internal static class DispatchExample
{
    public static void Each_parcel_is_picked_up(SimulatedCluster cluster, Distinct<int> ids)
    {
        var database = cluster.UsePostgres("db:5432/dispatch");
        cluster.CreateTopic("pickups");
        var tests = new DirectoryInfo(AppContext.BaseDirectory);
        var path = Path.Combine(tests.Parent!.Parent!.FullName, "Dispatch", tests.Name, "Dispatch.dll");
        cluster.RunProgram("dispatch", new ProgramOptions(path));

        var parcels = ids.Select(id => new ParcelPacked(id, Kilograms: 40)).ToList();
        cluster.Produce("parcels", parcels);
        cluster.RunUntilQuiet(TimeSpan.FromSeconds(20));

        var pickups = cluster.ReadAll<Ignore, string>("pickups")
            .Select(json => JsonSerializer.Deserialize<Pickup>(json, JsonSerializerOptions.Web)!);
        cluster.AssertAtLeastOnce(parcels, pickups, parcel => new Pickup(parcel.Id, "truck"));
        Assert.Empty(database.Query("select id from wolverine.wolverine_dead_letters"));
    }

    private sealed record ParcelPacked(int Id, int Kilograms);

    private sealed record Pickup(int ParcelId, string Vehicle);
}
