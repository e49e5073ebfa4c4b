using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.Json;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Testbed.Tests.Gaps;

/// <summary>Reads the branches from coverlet's JSON report.</summary>
internal static class CoverletReport
{
    public static List<Branch> Read(string path)
    {
        using var report = JsonDocument.Parse(File.ReadAllBytes(path));
        return [.. report.RootElement.EnumerateObject().SelectMany(OfAssembly)];
    }

    private static List<Branch> OfAssembly(JsonProperty assembly)
    {
        using var module = ModuleDefinition.ReadModule(Path.Combine(AppContext.BaseDirectory, assembly.Name));
        var awaits = (
            from method in module.GetTypes().SelectMany(static type => type.Methods)
            where method is { Name: "MoveNext", HasBody: true }
            from instruction in method.Body.Instructions
            where IsAwait(instruction)
            select (method.FullName, instruction.Offset)).ToHashSet();
        return
        [
            .. from file in assembly.Value.EnumerateObject()
               let path = file.Name.Replace('\\', '/').TrimStart('/')
               where path.StartsWith("engine/", StringComparison.Ordinal)
               from method in file.Value.EnumerateObject().SelectMany(static it => it.Value.EnumerateObject())
               from branch in method.Value.GetProperty("Branches").EnumerateArray()
               where !awaits.Contains((method.Name, Number(branch, "Offset")))
               select new Branch(path, Number(branch, "Line"), Number(branch, "Hits") > 0),
        ];
    }

    /// <summary>Coverlet leaves out the branch inside an await only for the awaiters of .NET.</summary>
    private static bool IsAwait(Instruction branch) =>
        branch.Previous?.Operand is MethodReference { Name: "get_IsCompleted" }
        && branch.Previous.Previous?.Previous?.Previous?.Operand is MethodReference { Name: "GetAwaiter" };

    private static int Number(JsonElement branch, string name) => branch.GetProperty(name).GetInt32();
}

/// <summary>One outcome of a condition in the statement that begins at this line.</summary>
internal sealed record Branch(string File, int Line, bool IsTaken);
