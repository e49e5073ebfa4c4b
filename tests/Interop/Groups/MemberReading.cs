using System.Collections.Generic;

namespace Testbed.Tests.Interop;

/// <summary>The records that one group member has read.</summary>
/// <param name="StartedMs">The Unix time before the member's first request.</param>
/// <param name="Records">All that it has read, in its order.</param>
/// <param name="DropsNext">
/// It may have committed one more record than it has printed: so does kcat when it is told to end just then.
/// </param>
internal sealed record MemberReading(
    long StartedMs, IReadOnlyList<NumberedRecord> Records, bool DropsNext = false);
