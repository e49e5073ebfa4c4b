namespace Testbed.Net;

/// <summary>
/// Passes a job to <see cref="NameJobs"/> on the disk thread, where the job may have to wait for a file
/// descriptor.
/// </summary>
internal sealed class NameJob(NameJobs jobs, IDiskJob job) : IDiskJob
{
    public void Execute() => jobs.Take(job);
}
