using System.Collections.Generic;
using System.Linq;

namespace Testbed.Tests.Fence;

/// <summary>
/// A project of the product, and the projects it refers to directly: the arrows of the design. Anything else
/// that a project file says is a mistake here or there.
/// </summary>
internal sealed record Room(string Folder, string Namespace, IReadOnlyList<string> RefersTo)
{
    /// <summary>The compiler loads it beside Wire; it is no part of any program.</summary>
    public const string Generator = "engine/Wire.Generator";

    private const string Maintenance = "engine/Maintenance";
    private const string Assertions = "runner/Testing/Assertions";
    private const string Common = "runner/Testing/Common";
    private const string Processes = "runner/Testing/Processes";
    private const string Simulation = "runner/Testing/Simulation";
    private const string GeneratorNamespace = "Testbed.Wire.Generator";

    public static IReadOnlyList<Room> All { get; } =
    [
        new("engine/Foundation", "Testbed.Foundation", []),
        new("engine/Compression", "Testbed.Compression", ["engine/Foundation"]),
        new(Generator, GeneratorNamespace, []),
        new("engine/Wire", "Testbed.Wire", ["engine/Compression", Generator]),
        new("engine/Log", "Testbed.Log", ["engine/Wire"]),
        new("engine/Node", "Testbed.Node", ["engine/Log", "engine/Client"]) { Layers = "" },
        new(Maintenance, "Testbed.Maintenance", ["engine/Node"]) { Layers = "" },
        new("engine/Client", "Testbed.Client", ["engine/Wire"]),
        new("models", "Testbed.Models", ["engine/Foundation"]) { Layers = "" },
        new("sim", "Testbed.Sim", [Maintenance, "engine/Client", "models"]) { Layers = "" },
        new("net", "Testbed.Net", ["engine/Node", "engine/Client"]),
        new("runner/Testing/Broker", "Testbed.Testing", ["net", "runner/Schemas"]),
        new(Common, "Testbed.Testing.Common", ["sim"]),
        new(Processes, "Testbed.Testing.Processes", [Common, "runner/Testing/Broker", "runner/Operations"])
        {
            Layers = "",
        },
        new(Assertions, "Testbed.Testing.Assertions", []),
        new(Simulation, "Testbed.Testing.Simulation", [Assertions, Common, "runner/Schemas"])
        {
            Layers = "",
        },
        new("runner/Testing/Xunit", "Testbed.Testing.Simulation", [Simulation]),
        new("runner/Testing/Xunit3", "Testbed.Testing.Simulation", [Simulation]),
        new("runner/Testing/Coyote", "Testbed.Testing.Coyote", ["sim"]),
        new("runner/Testing/Templates", "KafkaTests", [])
        {
            Packages = ["runner/Testing/Broker", Simulation],
        },
        new("runner/Shipping/BuildTasks", "Testbed.BuildTasks", []),
        new("runner/Shipping/Packages/Aspire", "Testbed.Aspire", ["runner"]),
        new("runner/Schemas", "Testbed.Schemas", ["engine/Node"]),
        new("runner/Operations", "Testbed.Operations", [Maintenance, "net", "runner/Schemas"])
        {
            Layers = "",
        },
        new("runner/Server", "Testbed.Server", ["runner/Operations"]) { Layers = "" },
        new("runner", "Testbed.Runner", ["sim", "runner/Server", Processes, "models"])
        {
            Layers = "Commands/",
        },
    ];

    /// <summary>The rooms that a template's code uses as packages, without a project reference.</summary>
    public IReadOnlyList<string> Packages { get; init; } = [];

    /// <summary>The folder whose subfolders each have a namespace; null if the room has only one.</summary>
    public string? Layers { get; init; }

    /// <summary>The room that a file lies in; null outside all rooms, as tests are.</summary>
    public static Room? Of(string path) => All.FirstOrDefault(room => path.StartsWith(room.Folder + "/"));

    /// <summary>Returns the namespace that the folder of a file in this room stands for.</summary>
    public string NamespaceOf(string path)
    {
        var inner = path[(Folder.Length + 1)..];
        if (Layers is null || !inner.StartsWith(Layers))
        {
            return Namespace;
        }
        var folders = inner.Split('/')[..^1].Take(Layers.Count('/'.Equals) + 1);
        return string.Join('.', folders.Prepend(Namespace));
    }

    /// <summary>
    /// Whether code of this room may write <paramref name="name"/>; names of other projects always.
    /// </summary>
    public bool MayMention(string name) =>
        !IsInside(name, "Testbed")
        || (IsInside(name, GeneratorNamespace) ? Folder == Generator : IsOwnOrBelow(name));

    private bool IsOwnOrBelow(string name) =>
        Below().Append(this).Any(room => IsInside(name, room.Namespace));

    private static bool IsInside(string name, string space) => (name + ".").StartsWith(space + ".");

    /// <summary>All rooms that this one refers to, directly or through others.</summary>
    private IEnumerable<Room> Below() => RefersTo.Concat(Packages)
        .Select(folder => All.Single(room => room.Folder == folder))
        .SelectMany(room => room.Below().Append(room));
}
