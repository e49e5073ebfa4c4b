using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using Testbed.Testing.Simulation.Matching;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Makes <see cref="ProgramOptions.Settings"/> the last provider of each read of a configuration. The list of
/// sources stays as it is, so a program can neither add a later source nor remove this one.
/// </summary>
internal static class ProgramSettings
{
    public const string Library = "Microsoft.Extensions.Configuration";

    private const string Reader = $"{Library}.InternalConfigurationRootExtensions";

    private static readonly ConditionalWeakTable<ProgramProcess, object> Providers = [];

    [FiltersArgument("providers", $"{Library}.ConfigurationRoot::GetConfiguration")]
    public static object ForValue(object providers)
    {
        if (ProgramProcess.Of(ServiceProcess.Current) is not { Options.Settings.Count: > 0 } program)
        {
            return providers;
        }
        TestOverrides.Of(program).AreSettingsRead = true;
        var own = Providers.GetValue(program, CreateProvider);
        object[] all = [.. (IEnumerable<object>)providers, own];
        var typed = Array.CreateInstance(own.GetType().GetInterface("IConfigurationProvider")!, all.Length);
        all.CopyTo(typed, 0);
        return typed;
    }

    [FiltersResult($"{Library}.IConfigurationRoot|{Library}.ReferenceCountedProviders::get_Providers")]
    public static object ForSection(object providers, string site)
    {
        if (!site.StartsWith(Reader, StringComparison.Ordinal) || ForValue(providers) is not Array all)
        {
            return providers;
        }
        return typeof(List<>).MakeGenericType(all.GetType().GetElementType()!).New([all]);
    }

    private static object CreateProvider(ProgramProcess program)
    {
        var source = LateBound.TypeOf(Library, $"{Library}.Memory.MemoryConfigurationSource").New();
        source.CallMethod("set_InitialData", program.Options.Settings.ToList());
        return LateBound.TypeOf(Library, $"{Library}.Memory.MemoryConfigurationProvider").New(source);
    }
}
