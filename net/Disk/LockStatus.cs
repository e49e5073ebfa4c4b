namespace Testbed.Net;

/// <summary>The outcome of an attempt to lock a log directory.</summary>
public enum LockStatus
{
    Acquired,

    /// <summary>Another node on this machine is using the directory.</summary>
    HeldByOther,

    /// <summary>The directory does not exist or is not writable.</summary>
    Failed,
}
