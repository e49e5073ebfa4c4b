using System.IO;

namespace Testbed.Runner;

/// <summary>
/// Standard output cannot be written, for example on a full disk. The reason is the OS error message.
/// </summary>
public sealed class OutputFailedException(string reason)
    : IOException($"standard output cannot be written: {reason}");
