using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Node.Boot;
using Testbed.Node.Settings;

namespace Testbed.Net;

/// <summary>Formats the log directories of a node that is not running.</summary>
public static class NodeFormatting
{
    /// <returns>Null on success; otherwise an error message that names the problem and the fix.</returns>
    public static async Task<string?> Run(NodeSettings settings, NodeFormatOptions options)
    {
        var preflight = new DirectoryPreflight(settings);
        var claims = new DirectoryClaims();
        if ((preflight.Run() ?? claims.Claim(preflight.Usable)) is { } problem)
        {
            claims.Undo();
            return problem;
        }
        var host = new ShardHost(new ShardOptions
        {
            Id = new ShardId(settings.NodeId, 0),
            LogDirectories = preflight.Usable,
            Trace = new RealTrace(),
        });
        var done = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        host.Start(shard => _ = Format(shard));
        await Task.WhenAny(done.Task, host.Completion).ConfigureAwait(false);
        host.Stop();
        var error = await host.Completion.ConfigureAwait(false);
        claims.Release();
        return error is null
            ? await done.Task.ConfigureAwait(false)
            : $"formatting failed: {error.Message}";

        async EngineTask Format(IShard shard) =>
            done.SetResult(await NodeFormat.Run(shard, settings, options));
    }
}
