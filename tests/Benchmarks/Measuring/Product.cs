using Testbed.Runner.Verifying;

namespace Testbed.Tests.Benchmarks;

/// <summary>A program that runs nodes, with further settings. Its name is its column in the page.</summary>
internal sealed record Product(NodeProgram Program, params string[] Settings)
{
    public string Name => Program.Name;

    public Product With(params string[] settings) => this with { Settings = [.. Settings, .. settings] };
}
