using System.IO;

namespace Testbed.Runner;

/// <summary>The reader of standard output has closed the pipe. The command ends with exit code 0.</summary>
public sealed class OutputClosedException() : IOException("nobody reads the output any more");
