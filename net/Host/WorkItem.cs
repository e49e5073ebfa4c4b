using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>A queued callback with the token to pass to it.</summary>
internal readonly record struct WorkItem(IWork Work, long Token);
