namespace Testbed.Net;

/// <summary>The outcome of one attempt to send.</summary>
internal enum SendProgress
{
    /// <summary>The socket accepted all bytes that were passed to it.</summary>
    Sent,

    /// <summary>The socket cannot accept more bytes at the moment.</summary>
    Blocked,

    /// <summary>The connection is broken.</summary>
    Broken,

    /// <summary>A queued file range could not be read.</summary>
    FileUnreadable,
}
