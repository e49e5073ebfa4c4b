using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Maintenance.Backups;
using Testbed.Operations.Stores;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Backup jobs share a bucket of a real S3 server.</summary>
public sealed class OverlappingBackupTests(S3Server server) : IClassFixture<S3Server>
{
    [FactWith(Need.Long | Need.S3 | Need.ConfluentPython)]
    public async Task Jobs_that_are_killed_and_paused_leave_only_backups_that_restore()
    {
        var settings = server.SettingsOf("backups");
        string[] arguments =
            [settings["remote.log.storage.url"], .. settings.Select(static it => $"{it.Key}={it.Value}")];

        var steps = await OperationScript.Run("overlapping-backups.sh", arguments);

        Assert.Equal(["50 jobs", .. Enumerable.Repeat("restored", 4)], steps);
        foreach (var (name, value) in S3Server.Variables)
        {
            Environment.SetEnvironmentVariable(name, value);
        }
        await using var session = new StoreSession(StoreSession.Read(null, settings, []));
        var others = await session.Run(
            static async (shard, objects) =>
            {
                var store = await BackupStore.Open(new(shard, objects));
                var keys = store.Entries.Select(static it => it.Key).Except(store.Manifests).ToList();
                await store.ReadEach(store.Manifests, (_, manifest) =>
                    keys.RemoveAll(key => manifest!.Ranges.Any(it => it.Key == key)));
                return keys;
            },
            CancellationToken.None);
        Assert.Equal(["backups", "catalogs", "leases"], others.Select(static it => it.Split('/')[0]));
    }
}
