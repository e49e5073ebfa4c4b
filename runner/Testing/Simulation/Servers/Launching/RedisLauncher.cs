using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net.Sockets;
using System.Security.Cryptography;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Gives a run a Redis or Valkey server: a private one, or the one in TESTBED_REDIS.</summary>
internal static class RedisLauncher
{
    public const string Variable = "TESTBED_REDIS";

    private static readonly string[] Names = ["redis-server", "valkey-server"];

    private static readonly ServerPrograms Programs = new(
        "Redis",
        VersionMin: 7,
        Variable,
        new(Debian: "redis-server", RedHat: "valkey", Alpine: "redis", Homebrew: "redis",
            Chocolatey: "redis"));

    private static readonly ServerPool Pool = new(static () => Start(Find(Folders()), Path.GetTempPath()));

    /// <summary>Blocks in real time. Any thread may call it.</summary>
    public static ServerLease Rent() => Rent(Environment.GetEnvironmentVariable(Variable));

    public static ServerLease Rent(string? sharedServer) =>
        string.IsNullOrWhiteSpace(sharedServer) ? Pool.Rent() : new(SharedAddresses.OfRedis(sharedServer));

    public static IEnumerable<string> Folders() =>
    [
        .. ServerPrograms.CommonFolders(),
        .. ServerPrograms.VersionFolders("/opt/homebrew/opt", "redis*"),
        .. ServerPrograms.VersionFolders("/usr/local/opt", "redis*"),
        Environment.GetFolderPath(Environment.SpecialFolder.ProgramFiles) + "/Redis",
    ];

    /// <summary>Returns the path of the server's program.</summary>
    public static string Find(IEnumerable<string> folders) => Programs.Choose(
        folders.SelectMany(static folder => Names.Select(name => ServerPrograms.PathOf(folder, name))));

    public static PrivateServer Start(string program, string temporaryFolder)
    {
        var folder = PrivateServer.NewFolderPath(temporaryFolder);
        var (address, listening) = OperatingSystem.IsWindows() ? OnLoopback() : OnUnixSocket(folder);
        string[] command = [program, .. listening, "--save", "", "--appendonly", "no"];
        return new(new ServerPlan(Programs.Product, folder, address, command));
    }

    private static (ServerAddress Address, string[] Options) OnUnixSocket(string folder)
    {
        var path = Path.Combine(folder, "redis.sock");
        var address = new ServerAddress(new UnixDomainSocketEndPoint(path), "", "", "0", IsPrivate: true);
        return (address, ["--port", "0", "--unixsocket", path]);
    }

    /// <summary>Redis for Windows has no Unix sockets. A password keeps other users out.</summary>
    private static (ServerAddress Address, string[] Options) OnLoopback()
    {
        var (free, password) = (PrivateServer.FreeLoopbackPort(), RandomNumberGenerator.GetHexString(32));
        var address = new ServerAddress(free, "", password, "0", IsPrivate: true);
        return (address, ["--bind", "127.0.0.1", "--port", $"{free.Port}", "--requirepass", password]);
    }
}
