using System;
using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Changes a program's services just before it builds its container, and watches its host.</summary>
internal static class HostingShims
{
    private const string Injection = "Microsoft.Extensions.DependencyInjection";
    private const string Factory = $"{Injection}.IServiceProviderFactory`1";
    private const string Autofac = "Autofac.Extensions.DependencyInjection";

    private static readonly ConditionalWeakTable<ProgramProcess, Build> Builds = [];

    [FiltersArgument(
        "services",
        $"{Injection}.ServiceCollectionContainerBuilderExtensions::BuildServiceProvider",
        $"{Factory}::CreateBuilder")]
    public static IServiceCollection BeforeBuild(IServiceCollection services, string site)
    {
        var (program, assembly) = (ProgramProcess.Current, site[(site.LastIndexOf(' ') + 1)..]);
        var isHost = assembly is "Microsoft.Extensions.Hosting" or "Microsoft.AspNetCore.Hosting";
        if (program.Entry is null || !(isHost || program.Context.Build.IsProject(assembly)))
        {
            return services;    // the private container of a library, such as EF Core's
        }

        // After these builds the program may register more, and build again.
        if (!isHost || site.Contains(".WebHostBuilder.", StringComparison.Ordinal))
        {
            services = new ServiceCollection().Add(services);
        }
        ProgramWebServer.ReplaceKestrel(services);
        if (program.Options.ConfigureServices is { } configure)
        {
            var added = TestOverrides.Of(program).Apply(configure, services);
            Builds.AddOrUpdate(program, new Build(added, services.LastOrDefault()));
        }
        return services;
    }

    /// <summary>Holds back the test's registrations, because the program's modules come later.</summary>
    [FiltersArgument("descriptors", $"{Autofac}.AutofacRegistration::Populate")]
    public static object BeforePopulate(object descriptors, string site)
    {
        if (!site.StartsWith($"{Autofac}.AutofacServiceProviderFactory", StringComparison.Ordinal)
            || !Builds.TryGetValue(ProgramProcess.Current, out var build))
        {
            return descriptors;
        }
        build.IsHeldBack = true;
        return ((IEnumerable<ServiceDescriptor>)descriptors).Except(build.OfTest).ToList();
    }

    /// <summary>Puts the test's registrations after those of the program's ConfigureContainer.</summary>
    [Intercepts($"{Factory}::CreateServiceProvider")]
    public static object? AfterConfigureContainer(MethodBase method, object? self, object?[] arguments)
    {
        if (Builds.Remove(ProgramProcess.Current, out var build))
        {
            if (arguments[0] is IServiceCollection services && services.LastOrDefault() != build.Last)
            {
                services.Add(build.OfTest.FindAll(services.Remove));
            }
            else if (build.IsHeldBack && arguments[0] is { } builder)
            {
                LateBound.TypeOf(Autofac, $"{Autofac}.AutofacRegistration")
                    .GetMethod("Populate", [builder.GetType(), typeof(IEnumerable<ServiceDescriptor>)])!
                    .Invoke(null, BindingFlags.DoNotWrapExceptions, null, [builder, build.OfTest], null);
            }
        }
        return method.Invoke(self, BindingFlags.DoNotWrapExceptions, null, arguments, null);
    }

    /// <summary>The host would only log this exception, and then stop or go on without the service.</summary>
    [FiltersArgument(
        "ex", "Microsoft.Extensions.Hosting.Internal.HostingLoggerExtensions::BackgroundServiceFaulted")]
    public static Exception OnBackgroundServiceFaulted(Exception error)
    {
        var host = ProgramProcess.Current.Host;

        // After a fault, the host's own shutdown decides what is committed and what is lost.
        if (host.Service?.TryExcuse(error) != true)
        {
            host.Process.OnException(error);
            host.Process.GiveWay();
        }
        return error;
    }

    /// <summary>A container in the making: what the test has registered, and what was then last.</summary>
    private sealed record Build(List<ServiceDescriptor> OfTest, ServiceDescriptor? Last)
    {
        public bool IsHeldBack { get; set; }
    }
}
