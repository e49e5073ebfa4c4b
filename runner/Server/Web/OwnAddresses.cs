using System;
using System.Collections.Generic;
using System.Linq;
using System.Net.NetworkInformation;

namespace Testbed.Server.Web;

/// <summary>The IP addresses of this machine, at one of which each broker sees the console.</summary>
internal static class OwnAddresses
{
    private const long KeptMs = 10_000;

    private static volatile Tuple<long, List<string>>? _read;

    public static IReadOnlyList<string> All
    {
        get
        {
            if (_read is not var (atMs, all) || Environment.TickCount64 - atMs > KeptMs)
            {
                all = [.. NetworkInterface.GetAllNetworkInterfaces()
                    .SelectMany(static it => it.GetIPProperties().UnicastAddresses)
                    .Where(static it => !it.Address.IsIPv6LinkLocal)
                    .Select(static it => $"{it.Address}")];
                _read = new(Environment.TickCount64, all);
            }
            return all;
        }
    }
}
