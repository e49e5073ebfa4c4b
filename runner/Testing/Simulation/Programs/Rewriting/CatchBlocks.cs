using System.Collections.Generic;
using System.Linq;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Finds the catch blocks that the user has written. A place has the form "path:line".</summary>
internal static class CatchBlocks
{
    private const string GeneratedFiles = "*.g.cs|*.Designer.cs|*/obj/*";

    /// <summary>Returns the places in the program's project and in the projects beneath it.</summary>
    public static List<string> Of(LoadedProgram program) =>
        [.. program.OwnFiles().SelectMany(file => InFile(file.Path, program.Context.Build))];

    /// <summary>Call before the method is changed. The compiler's own handlers have no line.</summary>
    public static List<(ExceptionHandler Handler, string Place)> In(MethodDefinition method) =>
    [
        .. from handler in method.Body.ExceptionHandlers
        where handler.HandlerType is ExceptionHandlerType.Catch or ExceptionHandlerType.Filter
        let start = (handler.FilterStart ?? handler.HandlerStart).Offset
        let end = handler.HandlerEnd?.Offset ?? int.MaxValue
        let point = method.DebugInformation.SequencePoints
            .FirstOrDefault(one => !one.IsHidden && one.Offset >= start && one.Offset < end)
        where point is not null && !Wildcards.Match(GeneratedFiles, point.Document.Url.Replace('\\', '/'))
        select (handler, $"{point.Document.Url}:{point.StartLine}"),
    ];

    private static List<string> InFile(string path, BuildFolder build)
    {
        using var resolver = new CecilResolver(build.PathOf);
        using var module = AssemblyRewriter.Read(path, resolver);
        return
        [
            .. module.GetTypes().Where(static type => !RewriteScope.IsLeftAlone(type))
                .SelectMany(static type => type.Methods)
                .Where(static one => one is { HasBody: true, RVA: > 0 } && RewriteScope.IsHandwritten(one))
                .SelectMany(In)
                .Select(static one => one.Place),
        ];
    }
}
