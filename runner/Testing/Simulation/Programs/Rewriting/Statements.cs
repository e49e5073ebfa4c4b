using System.Collections.Generic;
using System.Linq;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Testbed.Testing.Assertions;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Finds the calls of Always and Sometimes with a constant name, without running them.</summary>
internal static class Statements
{
    public static string PackageName { get; } = typeof(Expect).Assembly.GetName().Name!;

    /// <summary>Returns those in the program's own projects, and in libraries that it refers to.</summary>
    public static IEnumerable<Statement> Of(LoadedProgram program)
    {
        var build = program.Context.Build;
        var own = program.OwnFiles();
        return own.Union(own.SelectMany(static file => file.References).Select(build.Find))
            .Where(static file => file is { IsTestCode: false } && file.References.Contains(PackageName)
                && !RewriteScope.IsShared(file.Name))
            .SelectMany(file => InFile(file!.Path, build));
    }

    public static IEnumerable<Statement> In(MethodDefinition method) =>
        from one in method.Body.Instructions
        where one.OpCode == OpCodes.Ldstr
        let called = StackFlow.UserOf(one, operandIndex: 1)?.Operand as MethodReference
        where called?.DeclaringType.FullName == typeof(Expect).FullName
        select new Statement(called.Name == nameof(Expect.Always), (string)one.Operand);

    private static List<Statement> InFile(string path, BuildFolder build)
    {
        using var resolver = new CecilResolver(build.PathOf);
        using var module = AssemblyRewriter.Read(path, resolver);
        var methods = module.GetTypes().SelectMany(static type => type.Methods);
        return [.. methods.Where(static one => one is { HasBody: true, RVA: > 0 }).SelectMany(In)];
    }
}
