using System;
using System.Collections;
using System.Collections.Generic;
using System.Data.Common;
using System.IO;
using System.Linq;
using System.Reflection;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Servers;
using Testbed.Testing.Simulation.Stage;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>The SQLite files of one run that stand for databases of servers, one for each name.</summary>
internal sealed class SqliteFiles(PartSet parts)
{
    public const string EfCore = "Microsoft.EntityFrameworkCore";
    public const string Provider = $"{EfCore}.Sqlite";

    private const string Unnamed = "default";

    private readonly SortedDictionary<string, string> _paths = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<(string Path, Type Context)> _created = [];
    private bool _isWanted;

    /// <summary>Null unless the test has called <see cref="SimulatedCluster.UseSqlite"/>.</summary>
    public static SqliteFiles? Current =>
        ProgramProcess.Current.HasHost && Of(ProgramProcess.Current.Host.Parts) is { _isWanted: true } files
            ? files
            : null;

    /// <summary>Whether the test has also called UsePostgres, which then serves Npgsql.</summary>
    public bool HasPostgres =>
        BridgedServers.Of(parts).All.Any(static one => one.Product == ServerProduct.Postgres);

    public static SqliteFiles Of(PartSet parts) => parts.Get(() => new SqliteFiles(parts));

    public static string ConnectionString(string path) =>
        new DbConnectionStringBuilder { ["Data Source"] = path }.ConnectionString;

    public void TurnOn()
    {
        var build = ProgramRun.Of(parts).Tests?.Build ?? throw new InvalidOperationException(
            "Call UseSqlite from the test method or from code that it calls, and not through reflection.");
        if (build.Find(Provider) is null)
        {
            var version = build.Find(EfCore)?.Version is { } own ? $" --version \"{own.Major}.*\"" : "";
            throw new InvalidOperationException("UseSqlite needs the SQLite provider for the program's "
                + $"EF Core. In the test project, run: dotnet add package {Provider}{version}");
        }
        _isWanted = true;
    }

    /// <param name="builder">The program's DbContextOptionsBuilder.</param>
    /// <param name="connection">A connection string, a connection or data source, or anything else.</param>
    public void Configure(object builder, object? connection)
    {
        ProgramRun.Of(parts).HasSqliteForServer = true;
        ProgramProcess.Current.Host.Journal.Tally.Remarks.Add("Not shown: races between transactions, and "
            + "the errors of your database server, because SQLite has taken its place.");

        // Two contexts share a connection in order to share a transaction.
        var target = connection?.GetType().Name == "SqliteConnection"
            ? connection
            : ConnectionString(PathFor(NameIn(connection)));
        LateBound.TypeOf(Provider, $"{EfCore}.SqliteDbContextOptionsBuilderExtensions").GetMethods()
            .Single(one => one is { Name: "UseSqlite", IsGenericMethod: false }
                && one.GetParameters() is [_, var given, _] && given.ParameterType.IsInstanceOfType(target))
            .Invoke(null, BindingFlags.DoNotWrapExceptions, null, [builder, target, null], null);

        // The provider's own assembly has no migrations, so none is ever pending.
        LateBound.TypeOf(Provider, $"{EfCore}.Infrastructure.SqliteDbContextOptionsBuilder").New(builder)
            .CallMethod("MigrationsAssembly", Provider);
        AvoidReturning(builder);
    }

    /// <summary>Returns the file of a DbContext, or null if the context uses another database.</summary>
    public string? FileOf(object context)
    {
        var services = (IServiceProvider)context.ValueOf("IInfrastructure`1", "Instance");
        var options =
            services.GetService(LateBound.TypeOf(EfCore, $"{EfCore}.Infrastructure.IDbContextOptions"))!;
        var sqlite = ((IEnumerable)options.CallMethod("get_Extensions")!).Cast<object>()
            .FirstOrDefault(static one => one.GetType().Name == "SqliteOptionsExtension");
        var text = (sqlite?.CallMethod("get_Connection") ?? sqlite)?.CallMethod("get_ConnectionString");
        return _paths.Values.FirstOrDefault(path => ConnectionString(path) == (string?)text);
    }

    /// <summary>Returns false if the context has its tables already, or uses another database.</summary>
    public bool TryCreateTables(object context)
    {
        if (FileOf(context) is not { } path)
        {
            return false;
        }
        if (!File.Exists(path))
        {
            _created.RemoveWhere(one => one.Path == path);    // EnsureDeleted has removed the file
        }
        if (_created.Contains((path, context.GetType())))
        {
            return false;
        }
        SqliteTables.Create(context);
        return _created.Add((path, context.GetType()));
    }

    /// <summary>Returns the file for the test's own statements.</summary>
    /// <param name="name">Null for the only database.</param>
    public string Find(string? name)
    {
        var used = _paths.Where(static one => File.Exists(one.Value)).Select(static one => one.Key).ToList();
        if (used.Count == 0)
        {
            throw new InvalidOperationException("No DbContext has opened a database yet, so there are no "
                + "tables. Start the program and let time pass, for example with RunUntilQuiet.");
        }
        name ??= used is [var only] ? only : null;
        return name is not null && used.Contains(name, StringComparer.OrdinalIgnoreCase)
            ? _paths[name]
            : throw new InvalidOperationException(
                $"The programs use the databases {string.Join(", ", used)}. "
                + $"Name one of them: cluster.UseSqlite(\"{used[0]}\").");
    }

    private static string NameIn(object? connection)
    {
        var text = connection as string
            ?? connection?.GetType().GetProperty("ConnectionString")?.GetValue(connection) as string;
        var settings = new DbConnectionStringBuilder { ConnectionString = text };
        return settings.TryGetValue("Database", out var name)
            || settings.TryGetValue("Initial Catalog", out name) ? $"{name}" : Unnamed;
    }

    /// <summary>Version 7 needs this in place of an annotation of <see cref="SqliteModel"/>.</summary>
    private static void AvoidReturning(object builder)
    {
        var generator = ProgramProcess.Current.Load(Provider)
            .GetType($"{Provider}.Update.Internal.SqliteLegacyUpdateSqlGenerator");
        if (generator?.GetInterface("IUpdateSqlGenerator") is { } service)
        {
            LateBound.TypeOf(EfCore, $"{EfCore}.DbContextOptionsBuilder").GetMethod("ReplaceService", 2, [])!
                .MakeGenericMethod(service, generator)
                .Invoke(builder, BindingFlags.DoNotWrapExceptions, null, [], null);
        }
    }

    private string PathFor(string name) => _paths.TryGetValue(name, out var path)
        ? path
        : _paths[name] = Path.Combine(ProgramRun.Of(parts).Folder("sqlite"), $"{_paths.Count}.db");
}
