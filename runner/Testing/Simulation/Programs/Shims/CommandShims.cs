using System;
using System.Reflection;
using System.Threading.Tasks;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// SQLite answers at once and on the calling thread, so no two requests would ever overlap. It often stands
/// for a server, whose commands take time.
/// </summary>
internal static class CommandShims
{
    private const int StatementMsMax = 5;

    /// <summary>Whether a statement reads or writes the program's own tables.</summary>
    public static bool IsOnData(string[] words) =>
        words is ["select" or "insert" or "update" or "delete" or "replace" or "with", ..]
        && !Array.Exists(words, static word => Wildcards.Match("sqlite_*|__ef*|changes()", word));

    /// <summary>Looks at the schema take no time, so that instances do not race to create it.</summary>
    /// <param name="words">The words of a statement outside a transaction, in lower case.</param>
    public static void TakeTime(string[] words)
    {
        if (IsOnData(words))
        {
            var random = ProgramProcess.Current.RandomOf(nameof(CommandShims));
            ThreadShims.Sleep(random.Next(1, StatementMsMax + 1));
        }
    }

    /// <summary>The result's type is from the program's own copy of System.Data.Common.</summary>
    [Intercepts("System.Data.Common.DbCommand::ExecuteReaderAsync|ExecuteNonQueryAsync|ExecuteScalarAsync")]
    public static object? Execute(MethodBase method, object? self, object?[] arguments) =>
        typeof(CommandShims)
        .GetMethod(nameof(Later))!
        .MakeGenericMethod(((MethodInfo)method).ReturnType.GenericTypeArguments)
        .Invoke(null, [method, self, arguments]);

    public static Task<T> Later<T>(MethodBase method, object? self, object?[] arguments) =>
        TaskShims.Run(() => (Task<T>)Probes.Proceed(method, self, arguments)!);
}
