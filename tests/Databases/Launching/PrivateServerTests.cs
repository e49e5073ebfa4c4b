using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Net.Sockets;
using System.Runtime.Versioning;
using Dapper;
using Npgsql;
using StackExchange.Redis;
using Testbed.Testing.Simulation.Servers;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Databases;

[UnsupportedOSPlatform("windows")]
public sealed class PrivateServerTests : IDisposable
{
    private const UnixFileMode Owner =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [FactWith(Need.Postgres)]
    public void PostgreSQL_listens_only_in_a_private_folder_and_has_the_same_settings_everywhere()
    {
        const string Settings = """
            select string_agg(current_setting(name), ' ') from unnest(array['listen_addresses', 'TimeZone',
            'server_encoding', 'autovacuum', 'fsync', 'jit', 'max_connections', 'is_superuser']) name
            """;
        var server = PostgresLauncher.Start(PostgresLauncher.Find(PostgresLauncher.Folders()), "/tmp");
        using (server)
        {
            using var client = new NpgsqlConnection($"Host={server.Folder};Username=postgres;Pooling=false");
            Assert.Equal(" UTC UTF8 off off off 300 on", client.QuerySingle<string>(Settings));
            Assert.Equal("C", client.QueryFirst<string>("select datcollate::text from pg_database"));
            Assert.Equal(Owner, File.GetUnixFileMode(server.Folder));
        }
        Assert.False(Directory.Exists(server.Folder));
        Assert.False(server.IsRunning);
    }

    [TheoryWith(Need.Redis)]
    [InlineData("it's a $folder", 1)]
    [InlineData("long", 30)]
    public void Redis_starts_in_a_temporary_folder_of_any_name(string name, int repeats)
    {
        var parent = _folder.PathOf(string.Concat(Enumerable.Repeat(name, repeats)));
        Directory.CreateDirectory(parent);
        using var server = RedisLauncher.Start(RedisLauncher.Find(RedisLauncher.Folders()), parent);
        using var client = Connect(server.Address);

        Assert.Equal("0", client.GetServers()[0].ConfigGet("port")[0].Value);
    }

    [FactWith(Need.Redis)]
    public void A_pool_reuses_idle_servers_and_replaces_ended_ones()
    {
        var program = RedisLauncher.Find(RedisLauncher.Folders());
        PrivateServer? last = null;
        var pool = new ServerPool(() => last = RedisLauncher.Start(program, _folder.Path));
        var (first, second) = (pool.Rent(), pool.Rent());
        Assert.NotEqual(first.Address, second.Address);

        first.Discard();
        first.Dispose();
        second.Dispose();
        Assert.False(File.Exists($"{first.Address}"));
        using (var again = pool.Rent())
        {
            Assert.Equal(second.Address, again.Address);
        }

        using (var client = Connect(second.Address))
        {
            client.GetServers()[0].Shutdown(ShutdownMode.Never);
        }
        Deadline.BlockUntil(() => last!.IsRunning, isRunning => !isRunning);
        var third = pool.Rent();
        Assert.True(File.Exists($"{third.Address}"));
        third.Discard();
        Assert.Empty(Directory.GetDirectories(_folder.Path));
    }

    [FactWith(Need.Postgres)]
    public void A_folder_that_PostgreSQL_cannot_enter_is_named()
    {
        var programs = PostgresLauncher.Find(PostgresLauncher.Folders());
        File.SetUnixFileMode(_folder.Path, UnixFileMode.UserRead);

        var error = Assert.Throws<InvalidOperationException>(
            () => PostgresLauncher.Start(programs, _folder.Path));

        Assert.Matches($"mkdir: .*{_folder.Path}.*Permission denied", error.Message);
        Assert.Equal(Environment.IsPrivilegedProcess, error.Message.Contains("runs it as the user 'nobody'"));
    }

    [TheoryWith(Need.Postgres | Need.Redis)]
    [InlineData(false)]
    [InlineData(true)]
    public void No_server_and_no_folder_outlives_a_killed_test(bool killsWholeTree)
    {
        var start = new ProcessStartInfo("dotnet", [typeof(ServerHolder).Assembly.Location])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        using var holder = Process.Start(start)!;
        var folders = holder.StandardOutput.ReadLine()!.Split('\t');
        var postgres = int.Parse(File.ReadLines(Path.Combine(folders[0], "data/postmaster.pid")).First());
        using var client = Connect(new ServerAddress(
            new UnixDomainSocketEndPoint($"{folders[1]}/redis.sock"), "", "", "0", true));
        var redis = int.Parse(client.GetServers()[0].Info()[0].Single(one => one.Key == "process_id").Value);

        holder.Kill(killsWholeTree);

        Deadline.BlockUntil(() => folders.Count(Directory.Exists), count => count == 0);
        Assert.Throws<ArgumentException>(() => Process.GetProcessById(postgres));
        Assert.Throws<ArgumentException>(() => Process.GetProcessById(redis));
    }

    private static ConnectionMultiplexer Connect(ServerAddress address) =>
        ConnectionMultiplexer.Connect($"!{address},allowAdmin=true,connectTimeout=60000,syncTimeout=60000");
}
