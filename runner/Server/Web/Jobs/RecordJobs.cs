using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Testbed.Operations;
using Testbed.Server.Monitoring;

namespace Testbed.Server.Web;

/// <summary>Runs the copies and imports of a node, and remembers the latest ones. Thread-safe.</summary>
internal sealed class RecordJobs(ILogger logger) : IDisposable
{
    private const int EndedOfEachKindMax = 20;

    private readonly Lock _lock = new();
    private readonly List<RecordJob> _all = [];

    /// <summary>Returns a user's jobs, the newest first.</summary>
    public List<RecordJob> Of(string user)
    {
        lock (_lock)
        {
            return [.. _all.Where(it => it.User == user).Reverse()];
        }
    }

    /// <summary>Starts the job, unless its user has one with that id. Returns the job that counts.</summary>
    public RecordJob Start(RecordJob job, Func<Task> work)
    {
        lock (_lock)
        {
            if (_all.Find(it => (it.Id, it.User) == (job.Id, job.User)) is { } earlier)
            {
                job.Dispose();
                return earlier;
            }
            var ended = _all.Where(it => it.Kind == job.Kind && it.Ended.IsCompleted);
            ended.SkipLast(EndedOfEachKindMax).ToList().ForEach(Forget);
            _all.Add(job);
        }
        _ = Task.Run(() => Run(job, work));
        return job;
    }

    public void Forget(RecordJob job)
    {
        lock (_lock)
        {
            if (_all.Remove(job))
            {
                job.Dispose();
            }
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            foreach (var job in _all.Where(static it => !it.Ended.IsCompleted))
            {
                logger.Say(LogLevel.Warning, "job-ended", $"the console's {job.Kind} of {job.User} ends with "
                    + $"the node: {job.Summary()}");
            }
            _all.ToList().ForEach(Forget);
        }
    }

    private async Task Run(RecordJob job, Func<Task> work)
    {
        try
        {
            await work();
            job.End(null);
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException)
        {
            job.End(null);
        }
        catch (Exception error) when (error is CommandException or BadHttpRequestException)
        {
            job.End(error);
        }
        catch (Exception error)
        {
            logger.Say(LogLevel.Error, "http-failed", $"the console's {job.Kind} has failed: {error}");
            job.End(new CommandException("the job has failed; the node's log has the cause"));
        }
    }
}
