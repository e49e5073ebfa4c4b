using System;
using System.Threading.Tasks;
using Testbed.Testing.Simulation.Capture;
using Testbed.Testing.Simulation.Runs;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation;

/// <summary>Adds a stand-in for Debezium's PostgreSQL connector to a simulated test.</summary>
public static class ChangeCapture
{
    /// <summary>
    /// Publishes the rows that the database has now, and then each committed change, as Debezium does. The
    /// connector is a service of the run. Faults make it lag, and make it repeat records.
    /// </summary>
    /// <param name="database">The result of UsePostgres.</param>
    /// <param name="connector">The connector's JSON configuration, or the path of its file.</param>
    /// <param name="workerSettings">
    /// Settings of the Kafka Connect worker, such as "value.converter.schemas.enable=false".
    /// </param>
    /// <exception cref="FormatException">A setting is invalid, or Testbed has not built it.</exception>
    /// <exception cref="InvalidOperationException">
    /// The server cannot decode its changes, or another connector has the slot or the publication.
    /// </exception>
    public static SimulatedService CaptureChanges(
        this SimulatedPostgres database, string connector, params string[] workerSettings)
    {
        ArgumentNullException.ThrowIfNull(database);
        ArgumentNullException.ThrowIfNull(connector);
        ArgumentNullException.ThrowIfNull(workerSettings);
        var run = database.Server.Host.Parts.Get<ScenarioRun>();
        var setup = Fiber.Outside(() => new ConnectorSetup(connector, workerSettings));
        var name = setup.DatabaseFor(database.Name);
        var connectors = ServerConnectors.Of(run.Parts);
        var feed = Fiber.AwaitServer(() => connectors.Connect(ChangeSlot.Of(database.Server, name), setup));
        run.Journal.Tally.Remarks.UnionWith(setup.Notes);
        var service = run.AddService(setup.Name ?? $"debezium-{name}", host =>
        {
            host.Inner.Calls.IsOfUser = false;
            try
            {
                new ConnectorTask(host.Inner, feed, setup).Run();
            }
            catch (Exception error) when (error is not OperationCanceledException && host.Inner.Calls.IsLive)
            {
                // Kafka Connect does not restart a task that has failed, so no fault excuses the error.
                run.Fail(ScenarioPromises.ServiceRuns, host.Name, error, host.Process.Shard.Id.Node);
            }
            return Task.CompletedTask;
        });
        connectors.Add(feed, setup, service);
        return service;
    }
}
