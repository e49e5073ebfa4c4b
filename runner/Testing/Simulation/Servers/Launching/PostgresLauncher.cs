using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net.Sockets;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Gives a run a PostgreSQL server: a private one, or the one in TESTBED_POSTGRES.</summary>
internal static class PostgresLauncher
{
    public const string Variable = "TESTBED_POSTGRES";

    private const string Superuser = "postgres";

    private static readonly string[] Settings =
    [
        "listen_addresses=", "port=5432", "max_connections=300", "max_prepared_transactions=0",
        "shared_buffers=32MB", "timezone=UTC",

        // The data need not survive a crash of the real server.
        "fsync=off", "full_page_writes=off", "max_wal_senders=0", "wal_init_zero=off",

        // A test calls CaptureChanges when it has its server already.
        "wal_level=logical", "max_replication_slots=32",

        // Background work and parallel plans would change the order of rows.
        "autovacuum=off", "max_parallel_workers_per_gather=0", "jit=off",

        // The bridge finds deadlocks in virtual time.
        "deadlock_timeout=24d",

        // This level leaves out the errors of statements.
        "log_min_messages=log", "log_checkpoints=off",
    ];

    private static readonly ServerPrograms Programs = new(
        "PostgreSQL",
        VersionMin: 14,
        Variable,
        new(Debian: "postgresql", RedHat: "postgresql-server", Alpine: "postgresql",
            Homebrew: "postgresql@17", Chocolatey: "postgresql"));

    private static readonly ServerPool Pool = new(static () => Start(Find(Folders()), Path.GetTempPath()));

    /// <summary>A built-in locale of this system in which letters outside ASCII have a case.</summary>
    private static string LetterLocale =>
        OperatingSystem.IsWindows() ? "en-US" : OperatingSystem.IsMacOS() ? "en_US.UTF-8" : "C.UTF-8";

    /// <summary>Blocks in real time. Any thread may call it.</summary>
    public static ServerLease Rent() => Rent(Environment.GetEnvironmentVariable(Variable));

    public static ServerLease Rent(string? sharedServer) =>
        string.IsNullOrWhiteSpace(sharedServer) ? Pool.Rent() : new(SharedAddresses.OfPostgres(sharedServer));

    public static IEnumerable<string> Folders() =>
    [
        .. ServerPrograms.CommonFolders(),
        .. ServerPrograms.VersionFolders("/usr/lib/postgresql", "*"),
        .. ServerPrograms.VersionFolders("/usr", "pgsql-*"),
        .. ServerPrograms.VersionFolders("/opt/homebrew/opt", "postgresql*"),
        .. ServerPrograms.VersionFolders("/usr/local/opt", "postgresql*"),
        .. ServerPrograms.VersionFolders("/Applications/Postgres.app/Contents/Versions", "*"),
        .. ServerPrograms.VersionFolders(
            Environment.GetFolderPath(Environment.SpecialFolder.ProgramFiles) + "/PostgreSQL", "*"),
    ];

    /// <summary>Returns the folder of initdb and postgres. A package of clients has only initdb.</summary>
    public static string Find(IEnumerable<string> folders)
    {
        var servers = folders
            .Select(static folder => ServerPrograms.PathOf(folder, "initdb"))
            .Where(File.Exists)
            .Select(static initdb => File.ResolveLinkTarget(initdb, true)?.FullName ?? initdb)
            .Select(static initdb => ServerPrograms.PathOf(Path.GetDirectoryName(initdb)!, "postgres"));
        return Path.GetDirectoryName(Programs.Choose(servers))!;
    }

    public static PrivateServer Start(string programFolder, string temporaryFolder, params string[] settings)
    {
        var folder = PrivateServer.NewFolderPath(temporaryFolder);
        var data = Path.Combine(folder, "data");
        var socket = new UnixDomainSocketEndPoint(Path.Combine(folder, ".s.PGSQL.5432"));
        var address = new ServerAddress(socket, Superuser, Password: "", "postgres", IsPrivate: true);
        var command = Command(programFolder, folder, data, settings);
        return new(new ServerPlan(Programs.Product, folder, address, command)
        {
            Preparation =
            [
                ServerPrograms.PathOf(programFolder, "initdb"), "--pgdata", data, "--username", Superuser,
                "--auth=trust", "--encoding=UTF8", "--locale=C", "--no-sync", "--no-instructions",
                $"--lc-ctype={LetterLocale}",
            ],
            StopSignal = "QUIT",
            User = Environment.IsPrivilegedProcess && !OperatingSystem.IsWindows() ? "nobody" : null,
        });
    }

    private static string[] Command(string programFolder, string folder, string data, string[] settings)
    {
        var options = Settings.Concat(settings).Select(static setting => $"--{setting}");
        if (OperatingSystem.IsWindows())
        {
            // PostgreSQL refuses the rights of an administrator, and pg_ctl gives them up.
            var line = $"{string.Join(' ', options)} -k \"{folder.Replace('\\', '/')}\"";
            return [ServerPrograms.PathOf(programFolder, "pg_ctl"), "start", "-D", data, "-o", line];
        }

        // The option takes a list, so a comma in the path needs quotes.
        var sockets = $"\"{folder.Replace("\"", "\"\"")}\"";
        return [ServerPrograms.PathOf(programFolder, "postgres"), "-D", data, "-k", sockets, .. options];
    }
}
