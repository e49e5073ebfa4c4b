using System;
using System.IO;
using System.Runtime.Versioning;
using Testbed.Testing.Simulation.Servers;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Databases;

[UnsupportedOSPlatform("windows")]
public sealed class ServerProgramsTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Without_programs_the_message_names_the_install_command_and_the_variable()
    {
        var postgres = Assert.Throws<InvalidOperationException>(() => PostgresLauncher.Find([_folder.Path]));
        var redis = Assert.Throws<InvalidOperationException>(() => RedisLauncher.Find([_folder.Path]));

        Assert.Matches("PostgreSQL 14 or .* (install|add) postgresql.*TESTBED_POSTGRES", postgres.Message);
        Assert.Matches("Redis 7 or later.* (install|add) (redis|valkey).*TESTBED_REDIS", redis.Message);
    }

    [Fact]
    public void The_first_folder_with_both_programs_of_a_supported_PostgreSQL_is_chosen()
    {
        string[] folders =
        [
            Install("clients", "initdb (PostgreSQL) 17.2", "initdb"),
            Install("old", "postgres (PostgreSQL) 13.9", "initdb", "postgres"),
            Install("good", "postgres (PostgreSQL) 14.1 (Homebrew)", "initdb", "postgres"),
            Install("later", "postgres (PostgreSQL) 18beta1", "initdb", "postgres"),
        ];

        Assert.Equal(folders[2], PostgresLauncher.Find(folders));
        var error = Assert.Throws<InvalidOperationException>(() => PostgresLauncher.Find(folders[..2]));
        Assert.Contains("old/postgres does not fit: \"postgres (PostgreSQL) 13.9\"", error.Message);
    }

    [Fact]
    public void A_link_to_initdb_leads_to_the_folder_of_its_server()
    {
        var real = Install("real", "postgres (PostgreSQL) 16.1", "initdb", "postgres");
        File.CreateSymbolicLink(_folder.PathOf("initdb"), Path.Combine(real, "initdb"));

        Assert.Equal(real, PostgresLauncher.Find([_folder.Path]));
    }

    [Fact]
    public void Valkey_is_chosen_if_Redis_is_too_old()
    {
        var old = Install("old", "Redis server v=6.2.7 sha=00000000:0", "redis-server");
        var valkey = Install("new", "Valkey server v=8.0.1 sha=00000000:0", "valkey-server");

        Assert.Equal(Path.Combine(valkey, "valkey-server"), RedisLauncher.Find([old, valkey]));
    }

    [Fact]
    public void Versions_are_ordered_as_numbers()
    {
        Directory.CreateDirectory(_folder.PathOf("pgsql-9.6"));
        Directory.CreateDirectory(_folder.PathOf("pgsql-16"));

        Assert.Equal(
            [_folder.PathOf("pgsql-16/bin"), _folder.PathOf("pgsql-9.6/bin")],
            ServerPrograms.VersionFolders(_folder.Path, "pgsql-*"));
    }

    [Fact]
    public void A_server_that_fails_shows_its_output_and_leaves_no_folder()
    {
        var program = Path.Combine(Install("bin", "out of luck", "redis-server"), "redis-server");

        var error = Assert.Throws<InvalidOperationException>(
            () => RedisLauncher.Start(program, _folder.Path));

        Assert.Equal("Redis did not start. Its last output was:\nout of luck", error.Message);
        Assert.Empty(Directory.GetDirectories(_folder.Path, "testbed-*"));
    }

    private string Install(string name, string output, params string[] programs)
    {
        var folder = Directory.CreateDirectory(_folder.PathOf(name)).FullName;
        foreach (var program in programs)
        {
            var path = Path.Combine(folder, program);
            File.WriteAllText(path, $"#!/bin/sh\necho '{output}'\n");
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }
        return folder;
    }
}
