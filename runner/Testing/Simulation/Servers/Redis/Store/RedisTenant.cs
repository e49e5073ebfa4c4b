using System;
using System.IO;
using System.Linq;
using System.Security.Cryptography;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// One run's share of a real server: the keys with a random prefix. A set lists the prefixes in use, and each
/// run subscribes to a channel of that name, so that later runs can remove the keys of a killed one.
/// </summary>
internal sealed class RedisTenant : IDisposable
{
    /// <summary>Starts each name that Testbed creates. The digits keep it apart from other names.</summary>
    public const string Root = "testbed-5d1c09e7:";

    private const string Registry = Root + "runs";
    private const int IdLength = 16;
    private const int VersionMin = 7;

    private readonly string _id = RandomNumberGenerator.GetHexString(IdLength, lowercase: true);
    private readonly RedisLink _presence;

    /// <exception cref="IOException">The server cannot be reached, or cannot be shared safely.</exception>
    public RedisTenant(ServerAddress address, RedisLink link)
    {
        Check(link);
        _presence = new RedisLink(address);
        try
        {
            _presence.Demand("SUBSCRIBE", Prefix);
            link.Demand("SADD", Registry, _id);
            RemoveAbandoned(link);
        }
        catch (IOException)
        {
            _presence.Dispose();
            throw;
        }
    }

    public string Prefix => PrefixOf(_id);

    /// <summary>Call this after the run's keys are deleted.</summary>
    public void Leave(RedisLink link) => link.Demand("SREM", Registry, _id);

    public void Dispose() => _presence.Dispose();

    private static string PrefixOf(string id) => $"{Root}{id}:";

    private static void RemoveAbandoned(RedisLink link)
    {
        foreach (var id in link.Demand("SMEMBERS", Registry).List.Select(static one => one.Text!))
        {
            if (id.Length == IdLength && id.All(char.IsAsciiHexDigit)
                && link.Demand("PUBSUB", "NUMSUB", PrefixOf(id)).List[1].Number == 0)
            {
                RemoveKeys(link, PrefixOf(id));
                link.Demand("SREM", Registry, id);
            }
        }
    }

    private static void RemoveKeys(RedisLink link, string prefix)
    {
        var cursor = "0";
        do
        {
            var page = link.Demand("SCAN", cursor, "MATCH", prefix + "*", "COUNT", "1000").List;
            Array.ForEach(page[1].List, key => link.Demand("UNLINK", key.Text!));
            cursor = page[0].Text!;
        }
        while (cursor != "0");
    }

    private static void Check(RedisLink link)
    {
        var version = link.Hello.Field("version")!.Text!;
        if (version.Split('.').Integer(0) < VersionMin)
        {
            throw new IOException($"it has version {version}, but the simulator needs {VersionMin} or later");
        }
        if (link.Hello.Field("mode")!.Text != "standalone" || link.Hello.Field("role")!.Text != "master")
        {
            throw new IOException("it is a cluster, a Sentinel or a replica, not a single primary server");
        }
        var memory = link.Demand("INFO", "memory").Text!.Split("\r\n");
        if (!memory.Contains("maxmemory:0") && !memory.Contains("maxmemory_policy:noeviction"))
        {
            throw new IOException(
                "it evicts keys when its memory is full, so a test could displace other data. Use a server "
                    + "without maxmemory, or with maxmemory-policy noeviction");
        }
    }
}
