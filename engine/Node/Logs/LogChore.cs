using System;
using Testbed.Foundation;

namespace Testbed.Node.Logs;

/// <summary>A periodic log maintenance task.</summary>
/// <param name="Interval">The name of the setting that gives the pause between runs, in milliseconds.</param>
/// <param name="Work">Runs the task once.</param>
internal sealed record LogChore(string Interval, Func<EngineTask> Work);
