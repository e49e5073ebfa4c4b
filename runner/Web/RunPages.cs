using System;
using System.Diagnostics;
using System.IO;
using System.Security.Cryptography;
using System.Threading;
using System.Threading.Tasks;

namespace Testbed.Runner.Web;

/// <summary>
/// Shows the simulated run of an uploaded plan. `testbed sim show` runs it in another process with limits, so
/// that no plan can harm the node. Only the last run is kept.
/// </summary>
internal sealed class RunPages : IDisposable
{
    private const string HeapBytesMax = "40000000";    // hexadecimal: 1 GiB

    /// <summary>The page has inline scripts. The sandbox keeps them from the console's API.</summary>
    private const string Policy = "sandbox allow-scripts; default-src 'none'; script-src 'unsafe-inline'; "
        + "style-src 'unsafe-inline'; img-src data:; connect-src data: blob:; frame-ancestors 'self'";

    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(2);

    private readonly SemaphoreSlim _running = new(1);
    private volatile Tuple<string, string>? _last;    // an id that cannot be guessed, and the page

    public async Task Record(WebCall call)
    {
        if (!await _running.WaitAsync(0, call.Cancel))
        {
            throw WebCall.Refusal(503, "another simulation is running; try again later");
        }
        DirectoryInfo? folder = null;
        try
        {
            folder = Directory.CreateTempSubdirectory("testbed-run-");
            using var plan = await call.Body();
            await File.WriteAllBytesAsync(
                Path.Combine(folder.FullName, "plan.json"), plan.ToArray(), call.Cancel);
            var verdict = await Simulate(folder.FullName, call.Cancel);
            var page = await File.ReadAllTextAsync(Path.Combine(folder.FullName, "plan.html"), call.Cancel);
            var id = RandomNumberGenerator.GetHexString(32);
            _last = new(id, page);
            await call.Respond(new { id, verdict });
        }
        finally
        {
            _running.Release();
            folder?.Delete(recursive: true);
        }
    }

    public Task Show(WebCall call)
    {
        if (_last is not var (id, page) || id != call["id"])
        {
            throw WebCall.Refusal(404, "this run is no longer kept; open its file again");
        }
        call.Http.Response.Headers.ContentSecurityPolicy = Policy;
        return call.Respond("text/html", page);
    }

    public void Dispose() => _running.Dispose();

    private static async Task<string> Simulate(string folder, CancellationToken cancel)
    {
        var program = OwnProgram.Find();
        using var process = Process.Start(
            new ProcessStartInfo(program.File, [.. program.Arguments, "sim", "show", "plan.json"])
            {
                UseShellExecute = false,
                WorkingDirectory = folder,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                Environment = { ["DOTNET_GCHeapHardLimit"] = HeapBytesMax },
            })!;
        try
        {
            var (output, errors) =
                (process.StandardOutput.ReadToEndAsync(cancel), process.StandardError.ReadToEndAsync(cancel));
            await process.WaitForExitAsync(cancel).WaitAsync(TimeLimit, cancel);
            return process.ExitCode == ExitCode.Ok
                ? (await output).Split('\n')[0]
                : throw new CommandException((await errors).Trim().Split("plan.json: ", 2)[^1]);
        }
        catch (TimeoutException)
        {
            throw new CommandException("the run takes too long for the console; use testbed sim show");
        }
        finally
        {
            process.Kill();
        }
    }
}
