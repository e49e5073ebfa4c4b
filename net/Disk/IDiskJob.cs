namespace Testbed.Net;

/// <summary>A job for a <see cref="DiskThread"/>.</summary>
internal interface IDiskJob
{
    /// <summary>Called on the disk thread when the job reaches the head of the queue.</summary>
    void Execute();
}
