using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Net;
using Testbed.Operations.Sessions;

namespace Testbed.Server.Web;

/// <summary>Starts, lists and stops copies and imports. They go on when their page is closed.</summary>
internal sealed class JobPages(WebCall call, WebLogin login, RecordJobs jobs)
{
    /// <summary>A response tells the progress after this time at the latest.</summary>
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(2);

    /// <summary>Without an id, the same request finds the same copy until it has been told its end.</summary>
    public async Task Copy()
    {
        var (source, target) = (call.Required("topic"), call.Required("to"));
        if (source == target)
        {
            throw WebCall.Refusal(400, "this would duplicate the records; copy them to another topic");
        }
        var id = call["job"] ?? $"{call.Http.Request.QueryString}";
        var job = Start(id, await User(), "copy", source, target, static it => it.Copy());
        if (await Report(job, Wait) && call["job"] is null)
        {
            jobs.Forget(job);
        }
    }

    /// <summary>Stores nothing if a line is invalid. Without an id, the response waits for the end.</summary>
    public async Task Import()
    {
        var (target, user, lines) = (call.Required("topic"), "", (ImportedLines?)null);
        await login.AsUser(call, async session =>
        {
            var topic = await TopicPages.Describe(session, target, call);
            (user, lines) = (await login.UserOf(session), await ImportedLines.Read(call, topic));
        });
        var kind = call["job"] is null || call["form"] is not null ? RecordJob.Produce : "import";
        var job =
            Start(call["job"] ?? SystemRandom.Hex(16), user, kind, null, target, it => it.Import(lines!));
        await Report(job, kind == RecordJob.Produce ? Timeout.InfiniteTimeSpan : Wait);
    }

    public async Task List()
    {
        var topic = call.Required("topic");
        await call.Respond(
            jobs.Of(await User()).Where(it => it.Kind != RecordJob.Produce && it.Concerns(topic))
            .Select(static it => it.Json()));
    }

    public async Task Stop()
    {
        var job = await Named();
        job.Stop();
        await call.Respond(new { stopping = job.Id });
    }

    public async Task Refusals() =>
        await call.Respond("text/plain",
            string.Concat((await Named()).Refusals().Select(static it => $"{it}\n")));

    private async Task<RecordJob> Named() => jobs.Of(await User()).Find(it => it.Id == call["job"])
        ?? throw WebCall.Refusal(404, "this node has no such job of yours");

    /// <summary>A user who waits for a job must not need one of the few places for transfers.</summary>
    private async Task<string> User()
    {
        var user = "";
        await login.AsUser(call, async session => user = await login.UserOf(session));
        return user;
    }

    private RecordJob Start(
        string id, string user, string kind, string? source, string target, Func<JobWork, Task> work)
    {
        var job = new RecordJob(id, user, kind, source, target);
        var own = call.Detached(job.Cancel);
        own.IsTransfer = true;
        return jobs.Start(job, () => login.AsUser(own, Work));

        Task Work(ClientSession session) =>
            work(new JobWork(own, session, job, new RecordSchemas(own, login)));
    }

    /// <summary>Returns whether it has reported the job's end.</summary>
    private async Task<bool> Report(RecordJob job, TimeSpan wait)
    {
        await job.Ended.WaitAsync(wait, call.Cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var hasEnded = job.Ended.IsCompleted;
        call.Http.Response.StatusCode = job.Status;
        await call.Respond(job.Json());
        return hasEnded;
    }
}
