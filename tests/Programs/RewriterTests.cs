using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using System.Runtime.CompilerServices;
using Habits;
using Testbed.Testing.Simulation.Programs;
using Xunit;

namespace Testbed.Tests.Programs;

/// <summary>The rewriter against the real libraries of .NET.</summary>
public sealed class RewriterTests
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static
        | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    /// <summary>A shim with a wrong name or parameter would never be used.</summary>
    [Fact]
    public void Each_shim_replaces_a_member_that_exists() => Assert.Empty(
        from one in ShimTable.Replacements
        let own =
            one.Shim.GetParameters().Where(parameter => parameter.Name is not ("self" or "site")).ToList()
        where !one.Type.GetMembers(Declared).OfType<MethodBase>().Any(member =>
            ((member.IsConstructor ? "New" : member.Name) == one.Shim.Name
                || $"Base{member.Name}" == one.Shim.Name
                || (member.IsConstructor && one.Type.IsValueType && one.Shim.Name == "Init"))
            && member.GetParameters().Length == own.Count
            && own.Zip(member.GetParameters(), Fits).All(fits => fits))
        select $"{one.Type.Name}: {one.Shim}");

    [Theory]
    [InlineData("Habits")]
    [InlineData("Microsoft.Data.Sqlite")]
    [InlineData("Rivalry")]
    [InlineData("Microsoft.Extensions.Hosting")]
    [InlineData("System.Diagnostics.DiagnosticSource")]
    public void Each_rewritten_method_compiles(string name)
    {
        var assembly = ProgramContext.Of(typeof(RewriterTests).Assembly.Location).Load(name);
        Assert.Contains(
            assembly.GetReferencedAssemblies(), static one => one.Name == RewriteScope.PackageName);
        Assert.All(
            assembly.GetTypes().SelectMany(static type => type.GetMembers(Declared)).OfType<MethodBase>()
                .Where(
                    static method => !method.ContainsGenericParameters && method.GetMethodBody() is not null),
            static method => RuntimeHelpers.PrepareMethod(method.MethodHandle));
    }

    [Theory]
    [InlineData("Habits")]
    [InlineData("Microsoft.Data.Sqlite")]
    [InlineData("Microsoft.EntityFrameworkCore.Sqlite")]
    public void Reflection_shows_an_assembly_as_it_was_compiled(string name)
    {
        var context = ProgramContext.Of(typeof(RewriterTests).Assembly.Location);
        var describe = context.Translate(typeof(Mirror)).GetMethod(nameof(Mirror.Describe))!;
        List<string> seen = [];

        var run = HabitRun.Run(HabitRun.Of("Memories.Field"), (cluster, service) =>
        {
            cluster.RunUntil(() => service.Output.Count > 0);
            seen.AddRange((IEnumerable<string>)describe.Invoke(null, [context.Load(name)])!);
        });

        Assert.Null(run.Error);
        Assert.Equal(Mirror.Describe(Assembly.Load(name)), seen);
    }

    private static bool Fits(ParameterInfo shim, ParameterInfo real) => real.ParameterType.IsGenericParameter
        || shim.ParameterType == typeof(object) || shim.ParameterType.Name == real.ParameterType.Name;
}
