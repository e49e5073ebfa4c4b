using System;
using Testbed.Testing.Simulation.Servers;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>These tests only read addresses, and connect to none of them.</summary>
public class SharedAddressesTests
{
    [Theory]
    [InlineData("postgres://db", "db:5432 postgres  postgres")]
    [InlineData(" postgresql://ann:a%40b%3A@db:5433/shop?sslmode=prefer\n", "db:5433 ann a@b: shop")]
    [InlineData("postgres://[::1]:5433?user=ann&password=x", "[::1]:5433 ann x postgres")]
    [InlineData("postgres:///shop?host=/run/pg", "/run/pg/.s.PGSQL.5432 postgres  shop")]
    [InlineData("Host=127.0.0.1;Port=32768;Database=a;Username=b;Password=c", "127.0.0.1:32768 b c a")]
    [InlineData("Server=db:1;User ID=b;Password='c;d://';SSL Mode=Disable", "db:1 b c;d:// postgres")]
    public void A_PostgreSQL_server_is_given_by_a_URL_or_a_connection_string(string value, string expected)
    {
        using var lease = PostgresLauncher.Rent(value);
        Assert.Equal(expected, Parts(lease.Address).Replace('\\', '/'));
        Assert.False(lease.Address.IsPrivate);
    }

    [Theory]
    [InlineData("redis://cache", "cache:6379   0")]
    [InlineData("redis://:a%2Fb@cache:7000/3", "cache:7000  a/b 3")]
    [InlineData("valkey://ann:x@[::1]", "[::1]:6379 ann x 0")]
    [InlineData("127.0.0.1:32768", "127.0.0.1:32768   0")]
    [InlineData("cache:1, password=a=b,user=ann,ssl=False,defaultDatabase=2,", "cache:1 ann a=b 2")]
    [InlineData("!/run/redis.sock,abortConnect=false", "/run/redis.sock   0")]
    public void A_Redis_server_is_given_by_a_URL_or_a_connection_string(string value, string expected)
    {
        using var lease = RedisLauncher.Rent(value);
        Assert.Equal(expected, Parts(lease.Address));
        Assert.False(lease.Address.IsPrivate);
    }

    [Theory]
    [InlineData("postgres://a:secret@db?sslmode=require", "demands TLS")]
    [InlineData("Host=db;Password=secret;SSL Mode=VerifyFull", "demands TLS")]
    [InlineData("mysql://a:secret@db", "does not start with postgres://")]
    [InlineData("postgres://a:secret#1@db", "is not a valid URL")]
    [InlineData("Password=secret", "names no host")]
    [InlineData("secret", "is neither a URL nor a connection string")]
    [InlineData("Host=db;Port=secret", "has a port that is not a number")]
    [InlineData("Host=a,b;Password=secret", "does not name a single valid host")]
    public void A_bad_PostgreSQL_address_is_refused_without_its_password(string value, string problem) =>
        AssertRefused(() => PostgresLauncher.Rent(value), $"TESTBED_POSTGRES {problem}");

    [Theory]
    [InlineData("rediss://:secret@cache", "demands TLS")]
    [InlineData("cache:6380,password=secret,ssl=true", "demands TLS")]
    [InlineData("a:1,b:1,password=secret", "names several servers")]
    [InlineData("cache,serviceName=main,password=secret", "names a Sentinel")]
    [InlineData("redis://:secret@cache/first", "has a database that is not a number")]
    [InlineData("cache:70000,password=secret", "has a port that is not a number")]
    public void A_bad_Redis_address_is_refused_without_its_password(string value, string problem) =>
        AssertRefused(() => RedisLauncher.Rent(value), $"TESTBED_REDIS {problem}");

    private static string Parts(ServerAddress address) =>
        $"{address} {address.User} {address.Password} {address.Database}";

    private static void AssertRefused(Func<ServerLease> rent, string start)
    {
        var error = Assert.Throws<InvalidOperationException>(rent);
        Assert.StartsWith(start, error.Message);
        Assert.DoesNotContain("secret", error.ToString());
    }
}
