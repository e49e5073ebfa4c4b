using System;
using System.IO;
using Testbed.Testing.Simulation.Servers;

namespace Testbed.Tests.Databases;

/// <summary>The entry point of this assembly. It plays a test process that holds two servers.</summary>
/// <remarks>With arguments, it repeats a search for a test that compares two processes.</remarks>
internal static class ServerHolder
{
    public static void Main(string[] args)
    {
        if (args is not [])
        {
            Console.Write(SecondProcess.Run(args));
            return;
        }
        using var postgres = PostgresLauncher.Rent(sharedServer: null);
        using var redis = RedisLauncher.Rent(sharedServer: null);
        Console.WriteLine($"{FolderOf(postgres)}\t{FolderOf(redis)}");
        Console.ReadLine();
    }

    private static string? FolderOf(ServerLease lease) => Path.GetDirectoryName($"{lease.Address}");
}
