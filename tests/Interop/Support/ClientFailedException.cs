using System;

namespace Testbed.Tests.Interop;

/// <summary>
/// Reports a failed client with its command, its exit status and the last output of all processes.
/// </summary>
public sealed class ClientFailedException(string message) : Exception(message);
