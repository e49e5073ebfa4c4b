using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>A scrub calls this after each piece, and waits. It returns false to stop the scrub.</summary>
/// <param name="bytes">The size of the piece.</param>
/// <param name="resumeAt">The offset from which a later scrub may go on without missing a finding.</param>
internal delegate EngineTask<bool> ScrubPace(int bytes, Offset resumeAt);
