using System;
using Testbed.Foundation;

namespace Testbed.Sim.Oracles;

/// <summary>The input of the group checks, after a coordinator has loaded or changed a group.</summary>
/// <param name="Before">The group according to the log before the change, or null after loading.</param>
/// <param name="After">The group according to the log after the change.</param>
/// <param name="Live">The group in the coordinator's memory. It is empty if there is no such group.</param>
/// <param name="NowMs">The coordinator's wall clock time.</param>
/// <param name="IsThere">Tells whether a topic id exists in the coordinator's metadata.</param>
internal readonly record struct GroupChange(
    LoggedGroup? Before, LoggedGroup After, LiveGroup Live, long NowMs, Func<Uuid, bool> IsThere);
