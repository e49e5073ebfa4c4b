using System;
using System.Collections.Generic;
using System.Linq;
using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Reports the commits and reads of one SQLite connection, so that faults can aim at them.</summary>
internal sealed partial class SqliteCommits
{
    private const int Ok = 0;
    private const int IoError = 10;
    private const int Full = 13;
    private const int Row = 100;
    private const int Done = 101;

    private static readonly ConditionalWeakTable<Type, Library> Libraries = [];
    private static readonly ConditionalWeakTable<object, SqliteCommits> ByConnection = [];
    private static readonly ConditionalWeakTable<object, ServiceCall> Committing = [];    // by statement

    private readonly List<string> _writes = [];    // of the open transaction, such as "insert into orders"
    private bool _isIgnored;

    [GeneratedRegex(
        """\b(insert( or \w+)? into|replace into|update|delete from) \S+?(?=[ (;]|$)""",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: -1)]
    private static partial Regex Write { get; }

    /// <summary>The statements of the connection then take no time, and meet no faults.</summary>
    public static void Ignore(object connection) =>
        ByConnection.GetOrCreateValue(connection)._isIgnored = true;

    [Intercepts("SQLitePCL.raw::sqlite3_step")]
    public static object? Step(MethodBase method, object? self, object?[] arguments)
    {
        var sqlite = Libraries.GetValue(method.DeclaringType!, static raw => new(raw));
        var statement = arguments[0]!;
        if (ProgramProcess.Current.IsLive && sqlite.Busy(statement) == 0
            && ByConnection.GetOrCreateValue(sqlite.ConnectionOf(statement)).OnFirstStep(sqlite, statement)
                is { } call)
        {
            Committing.AddOrUpdate(statement, call);
            if (call.Failure is { } failure)
            {
                call.Host.Sleep(failure.After);
                var isFull =
                    failure.How == CallFailure.Refused && call.Kind == ServiceCallKind.DatabaseCommit;
                return AfterCall(statement, isFull ? Full : IoError);
            }
            if (call.Kind == ServiceCallKind.DatabaseCommand)
            {
                AfterCall(statement, Ok);
            }
        }
        return AfterCall(statement, sqlite.Step(statement));
    }

    /// <summary>A write with RETURNING commits here if the program has not read all its rows.</summary>
    [Intercepts("SQLitePCL.raw::sqlite3_reset|sqlite3_finalize")]
    public static object? Finish(MethodBase method, object? self, object?[] arguments) =>
        AfterCall(arguments[0]!, (int)Probes.Proceed(method, self, arguments)!);

    private static int AfterCall(object statement, int result)
    {
        if (result != Row && Committing.Remove(statement, out var call))
        {
            call.End(result is Ok or Done ? "" : $"failed with SQLite error {result}");
        }
        return result;
    }

    /// <summary>EF Core never removes its migration lock after a failure, so its own tables work.</summary>
    private static ServiceCall Begin(ServiceCallKind kind, string target, string words)
    {
        var host = ProgramProcess.Current.Host;
        var mayFail = !target.Contains(" __ef", StringComparison.Ordinal);
        return host.Calls.Begin(new ServiceCall(host, kind, target, words) { MayFail = mayFail });
    }

    /// <summary>Begins the statement's call, if any. A write outside a transaction is a commit.</summary>
    private ServiceCall? OnFirstStep(Library sqlite, object statement)
    {
        if (_isIgnored)
        {
            return null;
        }
        var words = sqlite.Text(statement).ToLowerInvariant().Replace("\"", "", StringComparison.Ordinal)
            .Split([' ', '\t', '\r', '\n', ';'], StringSplitOptions.RemoveEmptyEntries);
        var isAlone = sqlite.AutoCommit(sqlite.ConnectionOf(statement)) != 0;
        if (isAlone)
        {
            _writes.Clear();
            CommandShims.TakeTime(words);
        }
        var command = $"select from {words.SkipWhile(static one => one != "from").ElementAtOrDefault(1)}";
        if (words is [not ("create" or "alter"), ..] && sqlite.ReadOnly(statement) == 0
            && Write.Match(string.Join(' ', words)) is { Success: true } write)
        {
            command = write.Value;
            _writes.Add(command);
        }
        if (_writes.Count > 0 && (isAlone || words is ["commit" or "end", ..]))
        {
            var target = string.Join(", ", _writes.Distinct());
            return Begin(ServiceCallKind.DatabaseCommit, target, $"committed to its database ({target})");
        }
        return CommandShims.IsOnData(words) && !command.EndsWith(' ')
            ? Begin(ServiceCallKind.DatabaseCommand, command, $"called its database ({command})")
            : null;
    }

    /// <summary>The functions of the program's own copy of SQLitePCL.raw.</summary>
    private sealed class Library(Type raw)
    {
        public Func<object, int> Step { get; } = Bind<int>(raw, "sqlite3_step");

        public Func<object, int> Busy { get; } = Bind<int>(raw, "sqlite3_stmt_busy");

        public Func<object, int> ReadOnly { get; } = Bind<int>(raw, "sqlite3_stmt_readonly");

        public Func<object, int> AutoCommit { get; } = Bind<int>(raw, "sqlite3_get_autocommit");

        public Func<object, object> ConnectionOf { get; } = Bind<object>(raw, "sqlite3_db_handle");

        public Func<object, string> Text { get; } = Bind<string>(raw, "sqlite3_sql");

        private static Func<object, T> Bind<T>(Type raw, string name)
        {
            var (method, handle) = (raw.GetMethod(name)!, Expression.Parameter(typeof(object)));
            var call =
                Expression.Call(method, Expression.Convert(handle, method.GetParameters()[0].ParameterType));
            var result = typeof(T) == typeof(string) ? Expression.Call(call, "utf8_to_string", null) : call;
            return Expression.Lambda<Func<object, T>>(result, handle).Compile();
        }
    }
}
