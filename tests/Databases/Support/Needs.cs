using System;
using System.IO;
using System.Linq;
using Testbed.Tests.Shared;

namespace Testbed.Tests;

/// <summary>The conditions without which a test of this project is skipped.</summary>
[Flags]
internal enum Need
{
    Long = 1 << 0,
    Postgres = 1 << 1,
    Redis = 1 << 2,
    Mongo = 1 << 3,
}

/// <summary>CI installs PostgreSQL and Redis, so a missing one fails its tests there.</summary>
internal static class Needs
{
    private const string DebianPostgres = "/usr/lib/postgresql";

    /// <summary>Returns why the need is not met, or null.</summary>
    public static string? Absence(Need need) => need switch
    {
        Need.Long => new LongTheoryAttribute().Skip,
        Need.Postgres => IsCi() || HasPostgres()
            ? null
            : "PostgreSQL is not installed: apt-get install postgresql",
        Need.Redis => IsCi() || HasRedis() ? null : "Redis is not installed: apt-get install redis-server",
        Need.Mongo =>
            IsOnPath("mongod") ? null : "MongoDB is not installed: conda install -c conda-forge mongodb",
        _ => throw new ArgumentOutOfRangeException(nameof(need)),
    };

    private static bool IsCi() => string.Equals(Variable("CI"), "true", StringComparison.OrdinalIgnoreCase);

    private static bool HasPostgres() =>
        Variable("TESTBED_POSTGRES") != ""
        || IsOnPath("initdb")
        || (Directory.Exists(DebianPostgres)
            && Directory.EnumerateFiles(DebianPostgres, "initdb", SearchOption.AllDirectories).Any());

    private static bool HasRedis() =>
        Variable("TESTBED_REDIS") != "" || IsOnPath("redis-server") || IsOnPath("valkey-server");

    private static bool IsOnPath(string program) =>
        Variable("PATH").Split(Path.PathSeparator).Any(folder => File.Exists(Path.Combine(folder, program)));

    private static string Variable(string name) => Environment.GetEnvironmentVariable(name) ?? "";
}
