using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;
using Testbed.Net;
using Testbed.Node.Settings;

namespace Testbed.Operations.Stores;

/// <summary>
/// Hosts an object store for one command on a shard of its own. Engine code runs on the shard, and the
/// command awaits the results from outside. A missing folder is a failure, and is not created.
/// </summary>
internal sealed class StoreSession : IAsyncDisposable
{
    private readonly ShardHost _shard = new(new ShardOptions { Id = new ShardId(new NodeId(0), 0) });
    private readonly HostedStore _store;

    public StoreSession(StoreAccess access)
    {
        _store = Open(_shard, access);
        _shard.Start(static _ => { });
    }

    /// <summary>Validates a store's URL and its remote.log.storage.s3.* settings.</summary>
    /// <param name="url">Replaces remote.log.storage.url of the settings, unless it is null.</param>
    /// <param name="settings">Others than those of the store are skipped, as in server.properties.</param>
    /// <param name="warnings">Receives the settings that have no effect.</param>
    /// <exception cref="CommandException">A setting is invalid, or the URL is missing.</exception>
    public static StoreAccess Read(
        string? url, IEnumerable<KeyValuePair<string, string>> settings, List<string> warnings)
    {
        var given = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var errors = new List<string>();
        foreach (var (name, value) in settings)
        {
            given[name] = value;
            if (name.StartsWith("remote.log.storage.s3.", StringComparison.Ordinal)
                && !BrokerSettingTable.Table.TryGet(name, out _))
            {
                errors.Add($"{name} is not a setting; check its spelling");
            }
        }
        if (url is not null)
        {
            given[Setting.Tier.Url.Name] = url;
        }
        var values = new SettingValues(BrokerSettingTable.Table, given);
        StoreUrl.Check(values, warnings, errors);
        return errors.Count == 0 && StoreUrl.Of(values) is { } parsed
            ? new StoreAccess(parsed, values)
            : throw new CommandException(
                errors is [var first, ..] ? first : "give the store as s3://bucket/prefix or file:///folder",
                ExitCode.Usage);
    }

    /// <summary>Opens a store on the shard of another session. The caller disposes the store.</summary>
    public static HostedStore Open(IShard shard, StoreAccess access) =>
        HostedStore.Open((ShardHost)shard, access, OpenS3)!;

    /// <summary>The SDK's assemblies do not load before this method is called.</summary>
    public static IStoreDriver OpenS3(StoreAccess access) => new S3Driver(access);

    /// <summary>Runs an async function on the shard. Rethrows its <see cref="CommandException"/>.</summary>
    public async Task<T> Run<T>(Func<IShard, IObjectStore, EngineTask<T>> workflow, CancellationToken cancel)
    {
        var result = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        _shard.Post(() => _ = Follow(workflow, result));
        return await Task.WhenAny(result.Task, _shard.Completion).WaitAsync(cancel) == result.Task
            ? await result.Task
            : throw new InvalidOperationException(
                "the store's shard stopped before the operation completed", await _shard.Completion);
    }

    public async ValueTask DisposeAsync()
    {
        _shard.Stop();
        await _shard.Completion;
        _store.Dispose();
    }

    private async EngineTask Follow<T>(
        Func<IShard, IObjectStore, EngineTask<T>> workflow, TaskCompletionSource<T> result)
    {
        try
        {
            result.SetResult(await workflow(_shard, _store));
        }
        catch (CommandException error)
        {
            result.SetException(error);
        }
        catch (MaintenanceException error)
        {
            result.SetException(new CommandException(error.Message));
        }
    }
}
