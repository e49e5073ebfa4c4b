using System;
using System.IO;
using System.Linq;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Databases;

/// <summary>
/// Decides whether a test is skipped. CI installs both servers, so a missing server fails its tests there.
/// </summary>
internal static class Skipping
{
    private const string DebianPostgres = "/usr/lib/postgresql";

    /// <summary>Returns null if the test runs.</summary>
    public static string? ReasonFor(Needs needs)
    {
        if (needs.HasFlag(Needs.LongTests) && !LongTheoryAttribute.IsWanted)
        {
            return new LongTheoryAttribute().Skip;
        }
        if (string.Equals(Variable("CI"), "true", StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }
        if (needs.HasFlag(Needs.Postgres) && !HasPostgres())
        {
            return "PostgreSQL is not installed: apt-get install postgresql";
        }
        if (needs.HasFlag(Needs.Redis) && !HasRedis())
        {
            return "Redis is not installed: apt-get install redis-server";
        }
        return null;
    }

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
