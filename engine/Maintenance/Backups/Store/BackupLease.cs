using System;
using System.Text;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;

namespace Testbed.Maintenance.Backups;

/// <summary>A run's turn to write to a store of backups.</summary>
/// <remarks>
/// The lease with the highest key is the valid one. Its run keeps changing its content, and at the end writes
/// "free". The next run waits for that, or until the content has stayed the same for the lease's time. So no
/// two clocks are compared. A run that was paused learns from <see cref="IsHeld"/> that its turn is over.
/// </remarks>
internal sealed class BackupLease
{
    public const long UsualMs = 20_000;

    private const string Free = "free";
    private const int RenewalsPerLease = 6;
    private const int LooksPerLease = 40;
    private const int SizeMaxBytes = 64;

    private readonly BackupObjects _objects;
    private readonly WaitList _ending;
    private EngineTask _renewals;
    private bool _isEnded;

    private BackupLease(BackupObjects objects, string run) =>
        (_objects, _ending, Run) = (objects, new(objects.Shard), run);

    public string Run { get; }

    public string Key => $"{BackupKeys.Leases}{Run}";

    /// <param name="objects">The store.</param>
    /// <param name="leaseMs">The time after which a silent run loses its turn.</param>
    /// <param name="onWaiting">Called while another run has the turn.</param>
    public static async EngineTask<BackupLease> Take(BackupObjects objects, long leaseMs, Action onWaiting)
    {
        while (true)
        {
            var catalog = await objects.Newest(BackupKeys.Catalogs);
            var former = await AwaitEnd(objects, leaseMs, onWaiting);
            var number = 1 + long.Max(BackupKeys.NumberOf(former), BackupKeys.NumberOf(catalog?.Key));
            var chance = objects.Shard.Random("backup-lease").Next();
            var lease = new BackupLease(objects, BackupKeys.Run(number, chance));
            await lease.Write("held 0");
            if (await lease.IsHeld())
            {
                lease._renewals = lease.Renew(leaseMs / RenewalsPerLease);
                return lease;
            }
        }
    }

    /// <summary>If true, each later run will see all that this one has written before the call.</summary>
    public async EngineTask<bool> IsHeld() => (await _objects.Newest(BackupKeys.Leases))?.Key == Key;

    public async EngineTask End()
    {
        Invariant.Assert(!_isEnded);
        _isEnded = true;
        _ending.WakeAll();
        await _renewals;
        await TryWrite(Free);
    }

    /// <summary>Returns the key of the lease that has ended, or null if there is none.</summary>
    private static async EngineTask<string?> AwaitEnd(BackupObjects objects, long leaseMs, Action onWaiting)
    {
        var (seen, seenAt) = ("", objects.Shard.Now);
        while (await objects.Newest(BackupKeys.Leases) is { Key: var key })
        {
            var askedAt = objects.Shard.Now;
            var content = Encoding.UTF8.GetString((await objects.Read(key, SizeMaxBytes)).Span);
            if (content == Free || (seen == $"{key} {content}" && askedAt.MsSince(seenAt) >= leaseMs))
            {
                return key;
            }
            if (seen != $"{key} {content}")
            {
                (seen, seenAt) = ($"{key} {content}", objects.Shard.Now);
            }
            onWaiting();
            await objects.Shard.Delay(leaseMs / LooksPerLease);
        }
        return null;
    }

    private async EngineTask Renew(long everyMs)
    {
        for (var count = 1L; !_isEnded && !await _ending.Wait(_objects.Shard.Now.PlusMs(everyMs)); count++)
        {
            await TryWrite($"held {count}");
        }
    }

    private async EngineTask TryWrite(string content)
    {
        try
        {
            await Write(content);
        }
        catch (MaintenanceException)
        {
            // Another run then waits longer, or takes over. Neither does harm.
        }
    }

    private EngineTask Write(string content) => _objects.Put(Key, Encoding.UTF8.GetBytes(content));
}
