using System;
using Testbed.Log;

namespace Testbed.Runner.Logs;

/// <summary>Checks the next batch in a buffered part of a file, or asks for more bytes.</summary>
internal delegate WalkStep WindowStep(ReadOnlySpan<byte> window);
