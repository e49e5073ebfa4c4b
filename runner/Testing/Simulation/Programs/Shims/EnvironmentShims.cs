using System;
using System.Collections;
using System.Collections.Generic;
using System.Collections.Specialized;
using System.Diagnostics;
using System.Globalization;
using System.Linq;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Reflection;
using System.Threading.Tasks;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Matching;
using Testbed.Testing.Simulation.Servers;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>The machine's name, its environment, and the settings that apply to a whole process.</summary>
[Replaces(typeof(Environment))]
internal static class EnvironmentShims
{
    private const int LookupMs = 100;    // a program may retry without a pause

    private static ProgramProcess Current => ProgramProcess.Current;

    public static int get_ProcessorCount() => 2;

    public static int get_ProcessId() => Current.HasHost
        ? (Current.Host.Process.Shard.Id.Node.Value * 100) + Current.Host.Process.Shard.Incarnation
        : 1;

    public static string get_MachineName() => Current.HasHost ? Current.Host.Name : "testbed";

    public static string get_UserName() => "app";

    public static string[] GetCommandLineArgs() =>
        [Current.Entry is { } entry ? ProgramContext.PathOf(entry) : "", .. Current.Options.Arguments];

    public static string get_CommandLine() => string.Join(' ', GetCommandLineArgs());

    public static string? GetEnvironmentVariable(string name) => Current.Variables.GetValueOrDefault(name);

    public static string? GetEnvironmentVariable(string name, EnvironmentVariableTarget target) =>
        GetEnvironmentVariable(name);

    public static IDictionary GetEnvironmentVariables()
    {
        var all = new OrderedDictionary();
        foreach (var (name, value) in Current.Variables)
        {
            all.Add(name, value);
        }
        return all;
    }

    public static IDictionary GetEnvironmentVariables(EnvironmentVariableTarget target) =>
        GetEnvironmentVariables();

    public static void SetEnvironmentVariable(string name, string? value)
    {
        Current.Variables.Remove(name);
        if (value is not null)
        {
            Current.Variables.Add(name, value);
        }
    }

    public static void SetEnvironmentVariable(string name, string? value, EnvironmentVariableTarget target) =>
        SetEnvironmentVariable(name, value);

    public static string ExpandEnvironmentVariables(string text) => Current.Variables.Aggregate(
        text, static (result, one) => result.Replace($"%{one.Key}%", one.Value, StringComparison.Ordinal));

    [Replaces(typeof(Process))]
    public static int get_Id(Process self) => get_ProcessId();

    [Replaces(typeof(Process))]
    public static string get_ProcessName(Process self) => get_FriendlyName(AppDomain.CurrentDomain);

    [Replaces(typeof(Process))]
    public static DateTime get_StartTime(Process self) => Current.StartedAt.UtcDateTime;

    [Replaces(typeof(AppDomain))]
    public static string get_FriendlyName(AppDomain self) => Current.Entry?.GetName().Name ?? "test";

    [Replaces(typeof(Dns))]
    public static string GetHostName() => get_MachineName();

    /// <summary>Libraries put their machine's address into ids. Any other name is unknown.</summary>
    [Intercepts("System.Net.Dns::GetHostEntry*|GetHostAddresses*")]
    public static object? Resolve(MethodBase method, object? self, object?[] arguments, string site)
    {
        var name = $"{arguments[0]}";
        var entry =
            new IPHostEntry { HostName = GetHostName(), AddressList = [IPAddress.Loopback], Aliases = [] };
        if (ServerProduct.OfClient(site) is not null && name is not ("" or "localhost"))
        {
            (entry.HostName, entry.AddressList) =
                (name, [BridgedServers.Of(Current.Host.Parts).Resolve(name)]);
        }
        else if (IPAddress.TryParse(name, out var literal))
        {
            entry.AddressList = [literal];
        }
        else if (name is not ("" or "localhost") && name != GetHostName())
        {
            return NotFound(name, ((MethodInfo)method).ReturnType);
        }
        object[] forms =
            [entry, entry.AddressList, Task.FromResult(entry), Task.FromResult(entry.AddressList)];
        return Array.Find(forms, ((MethodInfo)method).ReturnType.IsInstanceOfType);
    }

    private static Task NotFound(string name, Type result)
    {
        var (host, error) = (Current.Host, new SocketException((int)SocketError.HostNotFound));
        host.Journal.Tally.Suspicions.Add($"{host.Name} looked up {name}, but nothing in the test has that "
            + "name. Replace the client that needs it with a fake, in ProgramOptions.ConfigureServices.");
        host.Sleep(TimeSpan.FromMilliseconds(LookupMs));
        Task[] forms = [Task.FromException<IPHostEntry>(error), Task.FromException<IPAddress[]>(error)];
        return Array.Find(forms, result.IsInstanceOfType) ?? throw error;
    }

    [Replaces(typeof(NetworkInterface))]
    public static NetworkInterface[] GetAllNetworkInterfaces() => [];

    [Replaces(typeof(AppContext))]
    public static void SetSwitch(string name, bool isOn) => Current.Switches[name] = isOn;

    [Replaces(typeof(AppContext))]
    public static void SetData(string name, object? value) => Current.Switches[name] = value;

    [Replaces(typeof(AppContext))]
    public static bool TryGetSwitch(string name, out bool isOn) =>
        bool.TryParse($"{GetData(name)}", out isOn) || AppContext.TryGetSwitch(name, out isOn);

    [Replaces(typeof(AppContext))]
    public static object? GetData(string name) => name switch
    {
        _ when Current.Switches.TryGetValue(name, out var value) => value,

        // Each start would compile its services' constructors again, in the background.
        "Microsoft.Extensions.DependencyInjection.DisableDynamicEngine" => true,
        "TRUSTED_PLATFORM_ASSEMBLIES" => AssemblyShims.PlatformAssemblies(),
        "APP_CONTEXT_DEPS_FILES" => null,    // the program's file is found beside its assembly
        _ => AppContext.GetData(name),
    };

    [Replaces(typeof(AppDomain))]
    public static object? GetData(AppDomain self, string name) => GetData(name);

    [Replaces(typeof(AppDomain))]
    public static void SetData(AppDomain self, string name, object? value) => SetData(name, value);

    /// <summary>The culture flows to all that the caller starts, and not to other tests.</summary>
    [Replaces(typeof(CultureInfo))]
    public static void set_DefaultThreadCurrentCulture(CultureInfo? culture) =>
        CultureInfo.CurrentCulture = culture ?? CultureInfo.InvariantCulture;

    [Replaces(typeof(CultureInfo))]
    public static void set_DefaultThreadCurrentUICulture(CultureInfo? culture) =>
        CultureInfo.CurrentUICulture = culture ?? CultureInfo.InvariantCulture;
}
