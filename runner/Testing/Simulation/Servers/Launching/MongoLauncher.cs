using System;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Sockets;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Gives a run a MongoDB server: a private one, or the one in TESTBED_MONGO.</summary>
internal static class MongoLauncher
{
    public const string Variable = "TESTBED_MONGO";
    public const string SetName = "rs0";

    private const string SocketName = "mongo.sock";

    /// <summary>
    /// These keep real time out of a run, and let the files of dropped collections go soon.
    /// </summary>
    private static readonly string[] Parameters =
    [
        "ttlMonitorEnabled=false",
        "transactionLifetimeLimitSeconds=86400",
        "maxTransactionLockRequestTimeoutMillis=60000",
        "diagnosticDataCollectionEnabled=false",
        "minSnapshotHistoryWindowInSeconds=30",
        "syncdelay=15",
    ];

    // Debian, Red Hat and Alpine have no package of MongoDB.
    private static readonly ServerPrograms Programs = new(
        "MongoDB",
        VersionMin: 6,
        Variable,
        new(Debian: "", RedHat: "", Alpine: "", "mongodb/brew/mongodb-community", Chocolatey: "mongodb"))
    {
        LinuxCommand = "conda install -c conda-forge mongodb",
    };

    private static readonly ServerPool Pool = new(static () => Start(Find(), Path.GetTempPath()));

    /// <summary>Blocks in real time. Any thread may call it.</summary>
    public static ServerLease Rent(string? sharedServer) =>
        string.IsNullOrWhiteSpace(sharedServer) ? Pool.Rent() : new(SharedAddresses.OfMongo(sharedServer));

    /// <summary>Returns the path of the server's program.</summary>
    public static string Find()
    {
        var installed = Environment.GetFolderPath(Environment.SpecialFolder.ProgramFiles) + "/MongoDB/Server";
        return Programs.Choose(ServerPrograms.CommonFolders()
            .Concat(ServerPrograms.VersionFolders("/opt/homebrew/opt", "mongodb-community*"))
            .Concat(ServerPrograms.VersionFolders(installed, "*"))
            .Select(static folder => ServerPrograms.PathOf(folder, "mongod")));
    }

    /// <summary>Returns the name under which a private server knows itself.</summary>
    public static string MemberOf(ServerAddress address) =>
        address.EndPoint is IPEndPoint ? $"{address}" : $"./{SocketName}";

    /// <param name="program">The path of mongod.</param>
    /// <param name="temporaryFolder">The parent of the server's folder.</param>
    /// <param name="usesTcp">True for a port on loopback. Windows has no other way.</param>
    /// <param name="options">Further arguments of mongod.</param>
    public static PrivateServer Start(
        string program, string temporaryFolder, bool usesTcp = false, params string[] options)
    {
        var folder = PrivateServer.NewFolderPath(temporaryFolder);
        var port = usesTcp || OperatingSystem.IsWindows() ? PrivateServer.FreeLoopbackPort() : null;
        var endPoint = (EndPoint?)port ?? new UnixDomainSocketEndPoint(Path.Combine(folder, SocketName));
        var address = new ServerAddress(endPoint, "", "", "", IsPrivate: true);
        string[] listening =
            port is null ? [MemberOf(address)] : [$"{port.Address}", "--port", $"{port.Port}"];
        string[] command =
        [
            program, "--dbpath", folder, "--bind_ip", .. listening, "--replSet", SetName, "--quiet",
            "--oplogSize", "256", "--wiredTigerCacheSizeGB", "0.5",
            "--wiredTigerEngineConfigString", "log=(prealloc=false,file_max=20MB)",
            .. Parameters.Select(static one => $"--setParameter={one}"), .. options,
        ];
        return new(new ServerPlan(Programs.Product, folder, address, command));
    }
}
