using System.Collections.Generic;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Describes how to start one private server. A command is a program and its arguments.</summary>
/// <param name="Product">The name of the server in messages.</param>
/// <param name="Folder">The server's working directory, which does not exist yet.</param>
/// <param name="Address">Where the server will listen.</param>
/// <param name="Command">Runs the server.</param>
internal sealed record ServerPlan(
    string Product, string Folder, ServerAddress Address, IReadOnlyList<string> Command)
{
    /// <summary>A command that must succeed before the server starts; empty for none.</summary>
    public IReadOnlyList<string> Preparation { get; init; } = [];

    /// <summary>The Unix signal that ends the server and its children at once.</summary>
    public string StopSignal { get; init; } = "KILL";

    /// <summary>The Unix user that runs the server; null for the user of the tests.</summary>
    public string? User { get; init; }
}
