using System;
using System.Reflection;
using System.Runtime.Loader;

namespace Testbed.Testing.Simulation;

/// <summary>What an operating system and the runtime would keep for one start of a program.</summary>
internal sealed class ProgramProcess(ServiceHost host)
{
    public static ProgramProcess Current =>
        ServiceProcess.Current?.Program ?? throw new InvalidOperationException("No program runs here.");

    public ServiceHost Host => host;

    public ProgramOptions Options { get; set; } = new();

    /// <summary>The program's assembly; null for the test and for a service written for the host.</summary>
    public Assembly? Entry { get; set; }

    public Assembly Load(string name) =>
        AssemblyLoadContext.GetLoadContext(Entry!)!.LoadFromAssemblyName(new AssemblyName(name));
}
