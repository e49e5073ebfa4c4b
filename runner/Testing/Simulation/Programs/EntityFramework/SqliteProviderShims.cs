using System.Reflection;
using System.Threading.Tasks;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// After <see cref="SimulatedCluster.UseSqlite"/>, gives EF Core its SQLite provider in place of the
/// provider of a server. The patterns name only members that EF Core 6 to 10 all have.
/// </summary>
internal static class SqliteProviderShims
{
    private const string Ef = SqliteFiles.EfCore;
    private const string Facade = $"{Ef}.Infrastructure.DatabaseFacade";
    private const string Connections =
        $"{Ef}.Storage.IRelationalConnection|{Ef}.Storage.RelationalConnection";

    [Intercepts(
        $"{Ef}.*Extensions::UseSqlServer|UseAzureSql|UseAzureSynapse|UseMySql|UseMySQL|UseOracle|UseNpgsql")]
    public static object? UseProvider(MethodBase method, object? self, object?[] arguments)
    {
        if (SqliteFiles.Current is not { } files || (method.Name == "UseNpgsql" && files.HasPostgres))
        {
            return Probes.Proceed(method, self, arguments);
        }
        files.Configure(arguments[0]!, connection: arguments[1]);
        return arguments[0];
    }

    /// <summary>Pomelo's provider asks the MySQL server for its version. SQLite needs none.</summary>
    [Intercepts($"{Ef}.ServerVersion::AutoDetect")]
    public static object? DetectVersion(MethodBase method, object? self, object?[] arguments) =>
        SqliteFiles.Current is null ? Probes.Proceed(method, self, arguments) : null;

    [Intercepts($"{Ef}.Infrastructure.IModelCustomizer::Customize")]
    public static object? Customize(MethodBase method, object? self, object?[] arguments)
    {
        Probes.Proceed(method, self, arguments);
        if (SqliteFiles.Current?.FileOf(arguments[1]!) is not null)
        {
            SqliteModel.Adapt(arguments[0]!.CallMethod("get_Model")!);
        }
        return null;
    }

    /// <summary>Many programs expect that a deployment has created their tables.</summary>
    [FiltersArgument("self", $"{Connections}::Open|OpenAsync")]
    public static object BeforeOpen(object connection)
    {
        SqliteFiles.Current?.TryCreateTables(connection.CallMethod("get_Context")!);
        return connection;
    }

    /// <summary>Migrations are written for one provider. EnsureCreated also runs the seeding code.</summary>
    [Intercepts($"{Ef}.RelationalDatabaseFacadeExtensions::Migrate|MigrateAsync")]
    public static object? Migrate(MethodBase method, object? self, object?[] arguments)
    {
        var database = arguments[0]!;
        if (SqliteFiles.Current?.FileOf(ContextOf(database)) is null)
        {
            return Probes.Proceed(method, self, arguments);
        }
        return method.Name == nameof(Migrate)
            ? database.CallMethod("EnsureCreated")
            : database.CallMethod("EnsureCreatedAsync", arguments[^1]);
    }

    /// <summary>A program may insert its first rows only if this call returns true.</summary>
    [Intercepts($"{Facade}::EnsureCreated|EnsureCreatedAsync")]
    public static object? EnsureCreated(MethodBase method, object? self, object?[] arguments)
    {
        var isNew = SqliteFiles.Current?.TryCreateTables(ContextOf(self!)) == true;
        var result = Probes.Proceed(method, self, arguments);
        return !isNew ? result : result is Task work ? TrueAfter(work) : true;
    }

    private static async Task<bool> TrueAfter(Task work)
    {
        await work.ConfigureAwait(true);
        return true;
    }

    private static object ContextOf(object database) =>
        database.ValueOf("IDatabaseFacadeDependenciesAccessor", "Context");
}
