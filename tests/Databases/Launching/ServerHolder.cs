using System;
using System.IO;
using Testbed.Testing.Simulation;

namespace Testbed.Tests.Databases;

/// <summary>The entry point of this assembly. It plays a test process that holds two servers.</summary>
internal static class ServerHolder
{
    public static void Main()
    {
        using var postgres = PostgresLauncher.Rent(sharedServer: null);
        using var redis = RedisLauncher.Rent(sharedServer: null);
        Console.WriteLine($"{FolderOf(postgres)}\t{FolderOf(redis)}");
        Console.ReadLine();
    }

    private static string? FolderOf(ServerLease lease) => Path.GetDirectoryName($"{lease.Address}");
}
