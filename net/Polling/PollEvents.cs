using System;

namespace Testbed.Net;

/// <summary>The socket events that a poller watches for or reports.</summary>
[Flags]
internal enum PollEvents
{
    None = 0,
    Readable = 1,
    Writable = 2,

    /// <summary>
    /// The connection was reset or is closed in both directions. Reported even if not requested.
    /// </summary>
    Broken = 4,
}
