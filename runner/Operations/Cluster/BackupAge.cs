using System;
using Testbed.Maintenance.Backups;
using Testbed.Maintenance.Health;

namespace Testbed.Operations.Cluster;

/// <summary>A cluster's last whole backup, with its age by this machine's clock.</summary>
internal sealed record BackupAge(string Id, long AgeSeconds)
{
    public string Words => TimeSpan.FromSeconds(AgeSeconds) switch
    {
        { Days: >= 2 } age => $"{Id}, {Nouns.Count(age.Days, "day")} old",
        { TotalHours: >= 2 } age => $"{Id}, {Nouns.Count((int)age.TotalHours, "hour")} old",
        var age => $"{Id}, {Nouns.Count((int)age.TotalMinutes, "minute")} old",
    };

    /// <summary>Returns null without a time, or for one that no job can have written.</summary>
    public static BackupAge? Of(long? timeMs)
    {
        var nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        return timeMs is { } time and >= 0 && time <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? new(BackupManifest.IdOf(time), long.Max(0, nowMs - time) / TimeSpan.MillisecondsPerSecond)
            : null;
    }
}
